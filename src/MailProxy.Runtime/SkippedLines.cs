namespace MailProxy.Runtime;

/// <summary>The bad lines of a list whose other lines are used.</summary>
public sealed class SkippedLines
{
    private const int MostNamed = 20;
    private const int MostShown = 80;

    private readonly List<string> _named = [];
    private int _count;

    /// <summary>Names the first lines, one in each text, and counts the others. No text has a full stop.</summary>
    public IEnumerable<string> All => _count > MostNamed ? _named.Append($"{_count - MostNamed} later lines are skipped too") : _named;

    /// <summary>Names the first line, without a full stop. Null if none is skipped.</summary>
    public string? Summary => _count > 1 ? $"{_named[0]}. 'mailproxy check' tells of {_count - 1} more" : _named.FirstOrDefault();

    /// <param name="problem">Continues a sentence that begins with the text.</param>
    public void Add(int line, string text, string problem)
    {
        if (++_count <= MostNamed)
        {
            _named.Add($"line {line} is skipped: '{ControlCharacters.Escape(text[..Math.Min(text.Length, MostShown)])}' {problem}");
        }
    }
}
