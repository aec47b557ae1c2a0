using System.Globalization;
using System.Text;

namespace MailProxy.Laboratory;

/// <summary>
/// Generates messages with the sizes and recipient counts of a consumer ISP (based on SPECmail2001). The content of the messages is based only on assumptions.
/// A message of 100 KB or more has an attachment in base64. Half of the attachments cannot be compressed, and a fifth were already sent in another message. A
/// tenth of all messages have the body of an earlier message.
/// </summary>
internal sealed class MailMix(int seed)
{
    private static readonly (int Kilobytes, double Percent)[] Sizes =
        [(1, 10.20), (2, 30.71), (3, 20.59), (4, 10.78), (5, 5.88), (6, 3.74), (10, 7.44), (100, 9.79), (1_000, 0.69), (2_675, 0.18)];

    private static readonly double[] RecipientPercents =
        [85.73, 1.66, 1.49, 1.34, 1.20, 1.08, .97, .88, .79, .71, .64, .58, .52, .47, .42, .38, .34, .31, .28, .21];

    private static readonly string[] Words = MakeWords();

    private readonly Random _random = new(seed);
    private readonly Dictionary<int, List<(int Body, int Attachment)>> _earlier = [];
    private int _number;

    public int NextRecipients() => 1 + Draw(RecipientPercents);

    public byte[] NextMessage() => Message(Sizes[Draw(Sizes.Select(size => size.Percent))].Kilobytes);

    public byte[] Message(int kilobytes)
    {
        var number = ++_number;
        var earlier = _earlier.TryGetValue(kilobytes, out var list) ? list : _earlier[kilobytes] = [];
        var (chance, other) = earlier.Count == 0 ? (1, default) : (_random.NextDouble(), earlier[_random.Next(earlier.Count)]);
        var (body, attachment) = chance < 0.1 ? other : (number, chance < 0.3 ? other.Attachment : number);
        earlier.Add((body, attachment));

        var header = string.Create(
            CultureInfo.InvariantCulture,
            $"Received: from client{number}.example.net by mx.example.org; Mon, 2 Mar 2026 10:00:00 +0000\r\nFrom: <sender{number}@example.net>\r\n"
            + $"To: <user@example.org>\r\nSubject: {Text(new Random(number), 30).Trim()}\r\nMessage-ID: <{number}@example.net>\r\nMIME-Version: 1.0\r\n");
        var left = (kilobytes * 1_000) - 250;
        if (kilobytes < 100)
        {
            return Encoding.ASCII.GetBytes($"{header}\r\n{Text(new Random(body), left)}");
        }

        var octets = new byte[(left - 1_000) / 78 * 57];
        if (attachment % 2 == 0)
        {
            new Random(attachment).NextBytes(octets);
        }
        else
        {
            Encoding.ASCII.GetBytes(Text(new Random(attachment), octets.Length).AsSpan(0, octets.Length), octets);
        }

        return Encoding.ASCII.GetBytes(string.Create(
            CultureInfo.InvariantCulture,
            $"{header}Content-Type: multipart/mixed; boundary=b{body}\r\n\r\n--b{body}\r\n\r\n{Text(new Random(body), 800)}--b{body}\r\n"
            + $"Content-Type: application/octet-stream\r\nContent-Transfer-Encoding: base64\r\n\r\n"
            + $"{Convert.ToBase64String(octets, Base64FormattingOptions.InsertLineBreaks)}\r\n--b{body}--\r\n"));
    }

    // Words are drawn by Zipf's law, so that the text can be compressed about as well as prose.
    private static string Text(Random random, int length)
    {
        var text = new StringBuilder();
        for (var line = 0; text.Length < length; line = text.Append("\r\n").Length)
        {
            while (text.Length - line < 68 && text.Length < length)
            {
                text.Append(Words[(int)Math.Pow(Words.Length, random.NextDouble()) - 1]).Append(' ');
            }
        }

        return text.ToString();
    }

    private static string[] MakeWords()
    {
        var random = new Random(1);
        return [.. Enumerable.Range(0, 10_000)
            .Select(rank => random.GetString("eeetttaaooiinnsshhrrdlcumwfgypb", 2 + (int)Math.Log10(rank + 1) + random.Next(4)))];
    }

    private int Draw(IEnumerable<double> percents)
    {
        var left = _random.NextDouble() * percents.Sum();
        return percents.TakeWhile(percent => (left -= percent) > 0).Count();
    }
}
