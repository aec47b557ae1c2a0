using MailProxy.Store.Sieve;

namespace MailProxy.Fuzz.Tests.Store;

/// <summary>
/// Checks a script and runs it. The octet 1 may end the script, and then the message follows. A script without <c>require</c> at its start may use all
/// extensions.
/// </summary>
internal sealed class SieveTarget : FuzzTarget
{
    private const string User = "alice@example.org";

    private static readonly string RequireAll = $"require [\"{string.Join("\", \"", SieveSyntax.Extensions)}\"];";
    private static readonly byte[] Message = Encoding.Latin1.GetBytes(ScratchStore.Messages[0]);

    public override string[] Traced => ["Store.Sieve"];

    public override (long Fixed, long PerOctet) Allowance => (16 << 20, 1_000);

    // The tests write ' for ", and often have only the condition.
    public override IEnumerable<byte[]> Seeds() =>
        from text in SourceStrings.In("tests/MailProxy.Store.Tests/Sieve/*")
        let script = text.Replace('\'', '"')
        let condition = $"if {script} {{ discard; }}"
        let isCondition = Read(condition) is not null
        where isCondition || script.Contains(';')
        select Encoding.Latin1.GetBytes(isCondition ? condition : script.Contains("vacation") ? $"{script}\u0001{ScratchStore.Messages[1]}" : script);

    public override IEnumerable<string> Words() => SourceStrings.WordsIn("src/MailProxy.Store/Sieve/*")
        .SelectMany(word => (string[])[word, word.StartsWith(':') ? $" {word} " : $"\"{word}\""]).Concat(["${1}", "${a}", "${hex:", "${unicode:", "\r\n.\r\n"]);

    public override void Run(byte[] input)
    {
        var end = input.AsSpan().IndexOf((byte)1);
        var octets = end < 0 ? Message : input[(end + 1)..];
        if (Read(Encoding.UTF8.GetString(input, 0, end < 0 ? input.Length : end)) is not { } script)
        {
            return;
        }

        SieveForecast.FindTooManyRedirects(script.Commands);
        SieveForecast.StoresNothing(script.Commands);
        var message = new SieveMessage("joe@example.net", octets.Length, () => new MemoryStream(octets));
        var now = new DateTimeOffset(2026, 2, 4, 8, 0, 0, default);
        var outcome = SieveRun.Run(script, new(message, User, now, name => name == "INBOX"));
        Assert.DoesNotContain(outcome.Redirects.Append(outcome.Error ?? ""), text => text.Any(char.IsControl));
        try
        {
            if (outcome.Vacation is { } vacation && VacationReply.FindObstacle(vacation, message, User) is null)
            {
                VacationReply.Write(vacation, message, User, now);
            }
        }
        catch (FormatException) when (outcome.Vacation!.IsMime)
        {
            // The script's text is no MIME part. The store logs that, and sends no reply.
        }
    }

    private static SieveScript? Read(string text)
    {
        var script = SieveScript.TryRead(text.StartsWith("require", StringComparison.Ordinal) ? text : RequireAll + text, maySend: true, out var error);
        Assert.False(error.Any(char.IsControl), "The error cannot be sent or logged as it is.");
        return script;
    }
}
