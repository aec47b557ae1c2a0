namespace MailProxy.Proxy.Access;

/// <summary>
/// Lines of the access log that are waiting to be written. All lines share one reusable buffer, because allocating thousands of lines a second would keep the
/// garbage collector busy.
/// </summary>
internal sealed class AccessBatch
{
    private readonly ArrayBufferWriter<byte> _text = new();
    private readonly List<AccessLine> _lines = [];
    private int _written;

    /// <summary>Write the next line here, as JSON in UTF-8 without a line feed. Then call <see cref="Add"/> to end the line.</summary>
    public IBufferWriter<byte> Text => _text;

    /// <summary>All lines that are not written yet, each with a line feed.</summary>
    public ReadOnlySpan<byte> Waiting => _text.WrittenSpan[(_lines.Count == _written ? _text.WrittenCount : _lines[_written].Start)..];

    public int Count => _lines.Count - _written;

    /// <param name="session">The session's id, or an empty string for the notice that log lines were dropped.</param>
    public void Add(DateTimeOffset at, string session, string user)
    {
        var start = _lines.Count == 0 ? 0 : _lines[^1].End + 1;
        _lines.Add(new AccessLine(at, start, _text.WrittenCount, session, user));
        _text.Write("\n"u8);
    }

    /// <summary>The first line that is not written yet.</summary>
    public (AccessLine Line, string Json) First => (_lines[_written], Encoding.UTF8.GetString(_text.WrittenSpan[_lines[_written].Start.._lines[_written].End]));

    /// <summary>Removes the first <paramref name="count"/> lines, after they have been written.</summary>
    public void Remove(int count)
    {
        _written += count;
        if (_written == _lines.Count)
        {
            _text.ResetWrittenCount();
            _lines.Clear();
            _written = 0;
        }
    }
}

/// <param name="Start">The position of the line in the text of its batch.</param>
/// <param name="End">The position of its line feed.</param>
internal readonly record struct AccessLine(DateTimeOffset At, int Start, int End, string Session, string User);
