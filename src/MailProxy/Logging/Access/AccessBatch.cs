using System.Buffers;

namespace MailProxy.Logging.Access;

/// <summary>
/// Lines of the access log that wait for the target. All lines share one buffer, which is used again and again. Thousands of lines a second would otherwise
/// keep the garbage collector busy.
/// </summary>
internal sealed class AccessBatch
{
    private readonly ArrayBufferWriter<byte> _text = new();
    private readonly List<AccessLine> _lines = [];
    private int _written;

    /// <summary>Where the next line is written, as JSON in UTF-8 without a line feed. <see cref="Add"/> ends it.</summary>
    public IBufferWriter<byte> Text => _text;

    /// <summary>All lines that are not written yet, each with a line feed.</summary>
    public ReadOnlySpan<byte> Waiting => _text.WrittenSpan[(_lines.Count == _written ? _text.WrittenCount : _lines[_written].Start)..];

    public int Count => _lines.Count - _written;

    /// <param name="session">The session's id, or an empty text if the line is about lost lines.</param>
    public void Add(DateTimeOffset at, string session, string user)
    {
        var start = _lines.Count == 0 ? 0 : _lines[^1].End + 1;
        _lines.Add(new AccessLine(at, start, _text.WrittenCount, session, user));
        _text.Write("\n"u8);
    }

    /// <summary>The first line that is not written yet.</summary>
    public (AccessLine Line, string Json) First => (_lines[_written], Encoding.UTF8.GetString(_text.WrittenSpan[_lines[_written].Start.._lines[_written].End]));

    /// <summary>Forgets the first lines, because they are written.</summary>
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
