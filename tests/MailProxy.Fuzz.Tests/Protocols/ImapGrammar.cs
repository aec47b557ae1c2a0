using MailProxy.Protocols.Imap;
using MailProxy.Protocols.Tests.Fuzz;
using static MailProxy.Fuzz.Tests.Protocols.GrammarTarget;

namespace MailProxy.Fuzz.Tests.Protocols;

internal static class ImapGrammar
{
    public static FuzzTarget Target() => new GrammarTarget(["Imap"],
    [
        new("Imap/ImapCommand*", Command),
        new("Imap/ImapResponse*", Response),
        new("Imap/ImapArgument*", Arguments),
        new("Imap/ImapDate*", Dates),
        new("Imap/ImapSequenceSet*", Set),
        new("Imap/ImapModifiedUtf7*", MailboxName),
    ]);

    private static void Command(byte[] octets, Random random)
    {
        foreach (var limits in (ImapReadLimits[])[new(Line: 60, Literal: 10, Total: 100, Literals: 2), new(65_536, 8_192, 131_072, 64)])
        {
            Assert.Equal(Read(new(octets), limits), Read(RandomCuts.Sequence(octets, random), limits));
        }

        static object Read(ReadOnlySequence<byte> buffer, ImapReadLimits limits)
        {
            var status = ImapCommandReader.TryRead(buffer, limits, out var frame);
            var parsed = ImapCommand.TryParse(status == ImapReadStatus.Done ? frame.Bytes : buffer, out var command, out var tag);
            return (status, buffer.Slice(buffer.Start, frame.End).Length, frame.PendingLiteral, parsed, tag, command?.Verb, command?.Arguments.Length);
        }
    }

    private static void Response(byte[] octets, Random random)
    {
        foreach (var limit in (int[])[100, 65_536])
        {
            ReadInPieces(octets, random, (in buffer, out result, out end) =>
                With(ImapResponseReader.TryRead(buffer, limit, out var response, out end), response, out result));
        }

        ImapCapabilities.Parse(Encoding.UTF8.GetString(octets)).HasMechanism("PLAIN");
    }

    private static void Arguments(byte[] octets, Random random)
    {
        var reader = new ImapArgumentReader(octets);
        while (!reader.AtEnd)
        {
            new ImapArgumentReader(reader.Rest).TryReadAtom(out _);
            new ImapArgumentReader(reader.Rest).TryReadListMailbox(out _);
            if (!reader.TryReadAstring(out var value))
            {
                return;
            }

            var written = new ArrayBufferWriter<byte>();
            if (ImapStringWriter.TryWriteString(written, value, literalPlus: true))
            {
                Assert.True(new ImapArgumentReader(written.WrittenSpan).TryReadAstring(out var again) && again.SequenceEqual(value));
            }

            ImapStringWriter.WriteServerString(written, value);
            reader.TryReadSpace();
        }
    }

    private static void Dates(byte[] octets, Random random)
    {
        var reader = new ImapArgumentReader(octets);
        if (ImapDate.TryReadDateTime(ref reader, out var time))
        {
            reader = new(Encoding.ASCII.GetBytes($"\"{ImapDate.Format(time)}\""));
            Assert.True(ImapDate.TryReadDateTime(ref reader, out var again) && again.EqualsExact(time));
        }

        ImapDate.TryReadDate(ref reader, out _);
    }

    private static void Set(byte[] octets, Random random)
    {
        var reader = new ImapArgumentReader(octets);
        if (ImapSequenceSet.TryRead(ref reader, 10_000, out var set))
        {
            var ranges = set.Ranges(random.Next(2) == 0 ? 5 : uint.MaxValue);
            Assert.True(ranges.All(range => range.First > 0 && range.First <= range.Last));
            Assert.True(ranges.Zip(ranges.Skip(1)).All(pair => pair.First.Last + 1L < pair.Second.First));
            ImapSequenceSet.Format(ranges.Select(range => range.Last));
        }
    }

    private static void MailboxName(byte[] octets, Random random)
    {
        var loose = ImapModifiedUtf7.DecodeLoosely(octets);
        if (ImapModifiedUtf7.TryDecode(octets, out var name))
        {
            Assert.Equal(name, loose);
            Assert.True(ImapModifiedUtf7.TryDecode(Encoding.ASCII.GetBytes(ImapModifiedUtf7.Encode(name)), out var again) && again == name);
        }
    }
}
