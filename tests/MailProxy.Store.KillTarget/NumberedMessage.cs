using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace MailProxy.Store.KillTarget;

/// <summary>Messages that the test and the killed process can both create from a number, so that their content can be checked.</summary>
public static class NumberedMessage
{
    /// <summary>Recipients of the numbered messages.</summary>
    public static IReadOnlyList<string> Users { get; } = [.. Enumerable.Range(0, 7).Select(i => $"user{i}@example.org")];

    /// <summary>A user whose mailboxes change all the time. This user's messages have no numbers.</summary>
    public static string Churner => "churner@example.org";

    /// <summary>Returns a message's recipients. Every fifth message has two, and the others have one.</summary>
    public static IReadOnlyList<string> Recipients(int number)
        => number % 5 == 0 ? [Users[number % 7], Users[(number + 3) % 7]] : [Users[number % 7]];

    /// <summary>The number in the first line, then up to 40,000 random octets.</summary>
    public static byte[] Content(int number)
    {
        var random = new Random(number);
        var head = Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"X-Number: {number}\r\n\r\n"));
        var content = new byte[head.Length + random.Next(number % 10 == 0 ? 40_000 : 3_000)];
        random.NextBytes(content);
        head.CopyTo(content, 0);
        return content;
    }

    /// <summary>The digest by which the store detects a repeated message.</summary>
    public static byte[] Digest(int number) => SHA256.HashData(Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{number}")));

    /// <summary>The number of a message, or -1.</summary>
    public static int NumberOf(ReadOnlySpan<byte> content)
    {
        var end = content.IndexOf("\r\n"u8);
        var line = end < 0 ? content : content[..end];
        return line.StartsWith("X-Number: "u8) && int.TryParse(line[10..], NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1;
    }
}
