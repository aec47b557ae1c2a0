namespace MailProxy.Directory.Editing;

/// <summary>Changes values in a JSON text. Comments, order, white space and line ends stay as they are.</summary>
internal sealed class TextChanges(ReadOnlyMemory<byte> octets)
{
    private readonly string _newLine = octets.Span.IndexOf("\r\n"u8) >= 0 ? "\r\n" : octets.Span.Contains((byte)'\r') ? "\r" : "\n";
    private readonly List<(Range Place, string Text)> _replaced = [];
    private readonly Dictionary<JsonPosition, List<string>> _appended = [];

    public void Replace(Range place, string json) => _replaced.Add((place, json));

    public void Append(JsonPosition place, string json)
    {
        if (!_appended.TryGetValue(place, out var values))
        {
            _appended[place] = values = [];
        }

        values.Add(json);
    }

    public byte[] Apply()
    {
        var pieces = _replaced.Select(change => (At: change.Place.Start.Value, End: change.Place.End.Value, change.Text)).ToList();
        foreach (var (place, values) in _appended)
        {
            pieces.AddRange(Behind(place, values));
        }

        var result = new MemoryStream(octets.Length + 1024);
        var done = 0;

        // A comma and the value after it can be inserted at the same position. OrderBy is stable, so the comma stays before the value.
        foreach (var (at, end, text) in pieces.OrderBy(piece => piece.At))
        {
            result.Write(octets.Span[done..at]);
            result.Write(Encoding.UTF8.GetBytes(text));
            done = end;
        }

        result.Write(octets.Span[done..]);
        return result.ToArray();
    }

    private IEnumerable<(int At, int End, string Text)> Behind(JsonPosition place, List<string> values)
    {
        if (!place.IsEmpty && !HasComma(place))
        {
            yield return (place.LastEnd, place.LastEnd, ",");
        }

        // New values are inserted after all existing values and comments. Only white space and the closing bracket follow the new values.
        var tail = place.Close;
        while (tail > place.LastEnd && octets.Span[tail - 1] is (byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n')
        {
            tail--;
        }

        // If the closing bracket has its own line, each new value gets its own line. Objects that are added to an empty array get their own lines in any case.
        var hasLines = octets.Span[place.LastEnd..place.Close].IndexOfAny((byte)'\n', (byte)'\r') >= 0;
        var opensLines = !hasLines && place.IsEmpty && values[0].StartsWith('{');
        var before = hasLines || opensLines ? _newLine + (place.IsEmpty ? IndentAt(place.Close) + "  " : IndentAt(place.LastStart)) : " ";
        var text = string.Join(',', values.Select(value => before + value)) + (opensLines ? _newLine + IndentAt(place.Close) : "");
        yield return (tail, tail, place.IsEmpty && before == " " ? text[1..] : text);
    }

    private bool HasComma(JsonPosition place)
    {
        var rest = octets.Span[place.LastEnd..place.Close];
        while (rest.Length > 0)
        {
            if (rest[0] == ',')
            {
                return true;
            }

            // Comments are skipped, because a comma in them does not separate values.
            var end = rest.StartsWith("//"u8) ? rest.IndexOfAny((byte)'\n', (byte)'\r') : rest.StartsWith("/*"u8) ? rest.IndexOf("*/"u8) + 1 : 0;
            rest = rest[(end + 1)..];
        }

        return false;
    }

    // Returns the indentation of the line that contains this position.
    private string IndentAt(int place)
    {
        var line = octets.Span[(octets.Span[..place].LastIndexOfAny((byte)'\n', (byte)'\r') + 1)..];
        return Encoding.ASCII.GetString(line[..line.IndexOfAnyExcept((byte)' ', (byte)'\t')]);
    }
}

/// <summary>
/// Where a JSON array or object is in the file, and where its last value is. Positions are counted in octets from the beginning of the file. If the array or
/// object is empty, the last value begins and ends right after the opening bracket.
/// </summary>
/// <param name="LastStart">The position at which the last value begins. In an object, a value begins with its name.</param>
internal readonly record struct JsonPosition(int Open, int LastStart, int LastEnd, int Close)
{
    public bool IsEmpty => LastEnd == Open;
}
