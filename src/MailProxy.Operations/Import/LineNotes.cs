namespace MailProxy.Operations.Import;

/// <summary>Collects notes about the lines of a file. A note that several lines share is listed once, with the numbers of all these lines.</summary>
internal sealed class LineNotes
{
    private readonly Dictionary<string, List<int>> _lines = new(StringComparer.Ordinal);

    /// <param name="line">The number of the line, from 1. Notes must be added in the order of the lines.</param>
    /// <param name="text">The note, which is printed and must not contain a password.</param>
    public void Add(int line, string text)
    {
        if (!_lines.TryGetValue(text, out var lines))
        {
            _lines[text] = lines = [];
        }

        if (lines.Count == 0 || lines[^1] != line)
        {
            lines.Add(line);
        }
    }

    /// <summary>Returns the notes, sorted by their first lines. Each note begins with its line numbers, for example <c>lines 4-6, 9</c>.</summary>
    public IReadOnlyList<string> ToList() => [.. _lines.OrderBy(note => note.Value[0]).Select(note => $"{Where(note.Value)}: {note.Key}")];

    private static string Where(List<int> lines)
    {
        var text = new StringBuilder(lines.Count == 1 ? "line " : "lines ");
        for (var first = 0; first < lines.Count;)
        {
            var last = first;
            while (last + 1 < lines.Count && lines[last + 1] == lines[last] + 1)
            {
                last++;
            }

            text.Append(first == 0 ? "" : ", ").Append(CultureInfo.InvariantCulture, $"{lines[first]}");
            if (last > first)
            {
                text.Append(CultureInfo.InvariantCulture, $"-{lines[last]}");
            }

            first = last + 1;
        }

        return text.ToString();
    }
}
