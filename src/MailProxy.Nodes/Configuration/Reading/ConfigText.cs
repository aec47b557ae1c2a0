using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using MailProxy.Directory.Providers.File;

namespace MailProxy.Nodes.Configuration.Reading;

/// <summary>The text of a configuration file. The text is UTF-8 with LF. The file is UTF-8, unless a byte order mark names another encoding.</summary>
public sealed partial class ConfigText(byte[] octets)
{
    private int _counted;
    private int _line = 1;

    public ReadOnlySpan<byte> Octets => octets;

    /// <exception cref="InvalidConfigurationException">The file cannot be read, or is not JSON.</exception>
    public static ConfigText Read(string path)
    {
        var octets = Encoding.UTF8.GetBytes(ReadText(path).TrimStart('\uFEFF').Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n'));
        if (JsonSlip.Find(octets) is { } slip)
        {
            throw new InvalidConfigurationException(path, [$"this file {slip}."]);
        }

        return FindUnreadableLine(octets) is { } line
            ? throw new InvalidConfigurationException(path, [$"line {line} has a value that is not UTF-8; save the file as UTF-8."])
            : new ConfigText(octets);
    }

    /// <summary>
    /// Returns the line number for an offset in the text. The first line has number 1. The offset must grow from call to call.
    /// </summary>
    public int LineAt(long octet)
    {
        _line += octets.AsSpan(_counted, (int)octet - _counted).Count((byte)'\n');
        _counted = (int)octet;
        return _line;
    }

    public string Explain(JsonException exception)
    {
        // System.Text.Json counts lines and columns from zero. Editors count from one.
        var (line, column) = ((int)(exception.LineNumber ?? 0), (int)(exception.BytePositionInLine ?? 0));
        var start = 0;
        for (var i = 0; i < line; i++)
        {
            start += octets.AsSpan(start).IndexOf((byte)'\n') + 1;
        }

        // The mistake may begin one octet before the reported position. For example, in {{ only the second brace is a syntax error.
        var at = Math.Min(start + column, octets.Length);
        var reason = JsonSlip.FindAt(octets.AsSpan(at)) ?? JsonSlip.FindAt(octets.AsSpan(Math.Max(at - 1, 0)))
            ?? QuotedText().Replace(exception.Message.Split(" LineNumber:")[0].TrimEnd('.'), "this ");
        return $"this is not JSON: line {line + 1}, column {column + 1}: {reason}.";
    }

    // For a word without quotation marks, the parser repeats all the rest of the file.
    [GeneratedRegex("^'.{2,}' (?=is an invalid )", RegexOptions.Singleline)]
    private static partial Regex QuotedText();

    private static string ReadText(string path)
    {
        if (System.IO.Directory.Exists(path))
        {
            throw new InvalidConfigurationException(path, ["this is a folder; name the file in it, like proxy.json or store.json."]);
        }

        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new InvalidConfigurationException(path, [DefaultFile.Find() is { Path: null } none && path == Path.GetFullPath(DefaultFile.OfDev)
                ? $"name a configuration by --config: {none.Looked}."
                : "there is no such file, or you may not read it. config/ in the distribution has examples to start from."]);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new InvalidConfigurationException(path, [$"it cannot be read: {exception.Message}"]);
        }
    }

    // A comment may be in any encoding.
    private static int? FindUnreadableLine(byte[] octets)
    {
        var reader = new Utf8JsonReader(octets, new JsonReaderOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
        try
        {
            while (reader.Read())
            {
                if (reader.ValueSpan.IndexOf("\uFFFD"u8) >= 0)
                {
                    return octets.AsSpan(0, (int)reader.TokenStartIndex).Count((byte)'\n') + 1;
                }
            }
        }
        catch (JsonException)
        {
            // The caller parses the text too, and explains the error.
        }

        return null;
    }
}
