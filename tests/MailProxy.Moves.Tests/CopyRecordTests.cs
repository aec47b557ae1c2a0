using MailProxy.Moves.ForeignStores;

namespace MailProxy.Moves.Tests;

public sealed class CopyRecordTests
{
    [Fact]
    public void A_record_reads_back_and_damage_never_makes_a_late_message_a_copied_one()
    {
        var random = new Random(49);
        for (var round = 0; round < 500; round++)
        {
            var messages = Enumerable.Range(1, random.Next(1, 20)).Select(uid => new Message((uint)uid, "", 0, 1) { Guid = (ulong)random.NextInt64() });
            var mailbox = new Mailbox("", '/', [new("INBOX", "INBOX", (uint)random.Next(), 20, 0, [.. messages])], [], []);
            var byChance = mailbox.AllMail().ToLookup(_ => random.Next(3));
            var record = new CopyRecord(Watermarks.Of(mailbox), isListed: true) { Move = $"m{round}" };
            record.AddCopied(byChance[0]);
            record.AddSettled(byChance[1]);
            var text = record.ToString();

            var read = CopyRecord.Parse(text);
            Assert.Equal(text, read.ToString());
            Assert.All(byChance, group => Assert.All(
                group, mail => Assert.Equal((group.Key == 0, group.Key == 2), (read.WasCopied(mail), read.IsLate(mail)))));

            var damaged = CopyRecord.Parse(text[..random.Next(text.Length)] + (char)random.Next(256) + text[random.Next(text.Length)..]);
            Assert.DoesNotContain(byChance[2], damaged.WasCopied);
        }
    }
}
