using System.Globalization;
using System.Text;

namespace MailProxy.Store.Tests.Mime;

/// <summary>Messages that repeat one thing until they have a given size. bench/costly-messages measures the same kinds in a running store.</summary>
internal static class CostlyMessages
{
    private const string Mixed = "Content-Type: multipart/mixed; boundary=b\r\n\r\n";
    private const string Rest = "\r\nSubject: last\r\n\r\nneedle\r\n";

    /// <summary>The start, the piece that is repeated, and the end. In the piece, # stands for its number.</summary>
    public static Dictionary<string, (string Start, string Piece, string End)> Kinds { get; } = new()
    {
        ["addresses"] = ("From: ", "a,", Rest),
        ["address fields"] = ("A: 1", "\r\nFrom: a,a,a\r\nTo: a,a,a", Rest),
        ["groups"] = ("To: g:", "a@b,", Rest),
        ["one comment for many addresses"] = ($"To: ({new string('c', 30_000)}) ", "a@b ", Rest),
        ["forwarded addresses"] = (Mixed, $"--b\r\nContent-Type: message/rfc822\r\n\r\nFrom: {Repeat("a,", 2_000)}\r\n\r\nneedle\r\n", ""),
        ["fields"] = ("A: 1", "\r\nX#:", Rest),
        ["parts"] = (Mixed, "--b\r\n\r\nneedle\r\n", ""),
        ["encoded parts"] = (Mixed, "--b\r\nContent-Transfer-Encoding: base64\r\n\r\nbmVlZGxl\r\n", ""),
        ["digest"] = ("Content-Type: multipart/digest; boundary=b\r\n\r\n", "--b\r\n\r\n\r\nneedle\r\n", ""),
        ["levels"] = ("Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\nneedle\r\n--b\r\n", "Content-Type: message/rfc822\r\n\r\n", ""),
        ["parameters"] = ("Content-Type: text/plain", ";\r\n p#=v", Rest),
        ["split parameters"] = ("Content-Disposition: inline", ";\r\n filename*#=v", Rest),
        ["languages"] = (Mixed, $"--b\r\nContent-Language: {Repeat("a,", 2_000)}\r\n\r\nneedle\r\n", ""),
        ["encoded words"] = ("X: ", "=?utf-8?q?a?=\r\n ", Rest),
        ["unknown character sets"] = ("A: 1", "\r\nX: =?c#?q?a?=", Rest),
        ["references"] = ("References: ", "<#@b>\r\n ", Rest),
        ["tags"] = ("Content-Type: text/html\r\n\r\n<p a=needle>", "<b></i>", "\r\n"),
    };

    public static string Repeat(string piece, int count) => string.Concat(Enumerable.Repeat(piece, count));

    public static string Of(string kind, int size)
    {
        var (start, piece, end) = Kinds[kind];
        var (text, around) = (new StringBuilder(start), piece.Split('#'));
        for (var number = 0; text.Length < size; number++)
        {
            text.Append(around[0]).Append(around.Length > 1 ? number.ToString(CultureInfo.InvariantCulture) + around[1] : "");
        }

        return text.Append(end).ToString();
    }
}
