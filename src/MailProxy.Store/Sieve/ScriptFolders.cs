namespace MailProxy.Store.Sieve;

/// <summary>Changes the names of folders in a script. It reads only tokens, so the script may use any extension.</summary>
public static class ScriptFolders
{
    /// <summary>Returns the same text if no name changes, or if the script is malformed.</summary>
    /// <param name="rename">Gets each name of <c>fileinto</c>, <c>mailboxexists</c> and <c>:fcc</c>, and its line.</param>
    public static string Rename(string script, Func<string, int, string> rename)
    {
        var lexer = new SieveLexer(script);
        var text = new StringBuilder();
        var copied = 0;
        foreach (var (word, start, end) in FindNames(lexer))
        {
            if (rename(word.Text, word.Line) is var name && name != word.Text)
            {
                var escaped = name.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
                text.Append(lexer.Text.AsSpan(copied, start - copied)).Append('"').Append(escaped).Append('"');
                copied = end;
            }
        }

        return copied == 0 ? script : text.Append(lexer.Text.AsSpan(copied)).Replace("\n", "\r\n").ToString();
    }

    private static List<Token> FindNames(SieveLexer lexer)
    {
        List<Token> names = [];
        Token? before = null;
        var command = "";
        try
        {
            for (var word = lexer.Next(); word.Kind != SieveWordKind.End; word = lexer.Next())
            {
                var token = new Token(word, lexer.Start, lexer.End);
                if (word.Kind == SieveWordKind.Identifier)
                {
                    command = word.Text;
                }
                else if (word.Kind == SieveWordKind.Text && (command == "mailboxexists" || before?.Word is { Kind: SieveWordKind.Tag, Text: ":fcc" }))
                {
                    names.Add(token);
                }
                else if (word is { Kind: SieveWordKind.Symbol, Text: ";" } && command == "fileinto" && before?.Word.Kind == SieveWordKind.Text)
                {
                    // RFC 5228 2.6.2: tagged arguments come first.
                    names.Add(before);
                }

                before = token;
            }
        }
        catch (SieveException)
        {
            return [];
        }

        return [.. names.Distinct()];
    }

    private sealed record Token(SieveWord Word, int Start, int End);
}
