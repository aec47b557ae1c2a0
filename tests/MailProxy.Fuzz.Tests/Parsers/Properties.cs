using System.Text.Json;

namespace MailProxy.Fuzz.Tests.Parsers;

/// <summary>What the results of many parsers must satisfy.</summary>
internal static class Properties
{
    private static readonly JsonSerializerOptions WithFields = new() { IncludeFields = true };

    /// <summary>The text can be put into a line of a protocol.</summary>
    public static void HasNoControls(string? text, int longest = int.MaxValue)
    {
        Assert.DoesNotContain(text ?? "", char.IsControl);
        Assert.InRange(text?.Length ?? 0, 0, longest);
    }

    /// <summary>The text is one reply line of SMTP, with at most 512 octets (RFC 5321 4.5.3.1.5).</summary>
    public static void IsReplyLine(string line)
    {
        Assert.Matches(@"^[245][0-9][0-9] .*\r\n\z", line);
        HasNoControls(line[..^2]);
        Assert.InRange(Encoding.UTF8.GetByteCount(line), 0, 512);
    }

    /// <summary>Compares all public members, also those of collections.</summary>
    public static void AreAlike<T>(T expected, T actual) => Assert.Equal(Describe(expected), Describe(actual));

    public static string Describe<T>(T value) => JsonSerializer.Serialize(value, WithFields);

    /// <summary>Returns the result of a call that had nothing to wait for, because all its input is in memory.</summary>
    public static T Finished<T>(Task<T> call)
    {
        Assert.True(call.IsCompleted, "The call waits although its input has ended.");
        return call.GetAwaiter().GetResult();
    }
}
