namespace MailProxy.Proxy.Milter;

/// <summary>
/// A message's header, with the changes that milters have made. Fields that no milter has changed stay the same, byte for byte. The <c>Received:</c> field of
/// this server is not in <see cref="Fields"/>, and milters do not see it. But when a milter inserts a field at a position, the <c>Received:</c> field is
/// counted, as in Postfix. Position 0 is before this server's <c>Received:</c> field, and position 1 is after it.
/// </summary>
internal sealed class EditedHeader(List<HeaderField> fields)
{
    // The maximum number of fields in a header. Without a limit, each milter could add thousands of large fields.
    private const int MostFields = 10_000;

    // The number of fields before the Received field of this server.
    private int _fieldsBeforeOwn;

    public IReadOnlyList<HeaderField> Fields => fields;

    public bool IsEdited { get; private set; }

    /// <summary>Applies a milter's reply if it changes the header. Ignores all other replies.</summary>
    /// <param name="hasLeadingSpace">True if the milter's values include the space after the colon.</param>
    public void Apply(MilterReply change, bool hasLeadingSpace)
    {
        // The next server would take a field without a name for the start of the body.
        if (!change.Text.Any(IsOfName))
        {
            return;
        }

        switch (change.Verb)
        {
            case MilterVerb.AddHeader when fields.Count < MostFields:
                fields.Add(Format(change, hasLeadingSpace));
                break;
            case MilterVerb.InsertHeader when fields.Count < MostFields:
                Insert((int)Math.Min(change.Index, (uint)fields.Count + 1), Format(change, hasLeadingSpace));
                break;
            case MilterVerb.ChangeHeader:
                Change(change, hasLeadingSpace);
                break;
            default:
                return;
        }

        IsEdited = true;
    }

    /// <summary>Inserts a field after the Received field of this server.</summary>
    public void Mark(string name, string value)
    {
        Insert(_fieldsBeforeOwn + 1, Format(new(MilterVerb.InsertHeader, 0, name, value, []), hasLeadingSpace: false));
        IsEdited = true;
    }

    /// <summary>Returns the header with the empty line after it.</summary>
    /// <param name="own">The Received field of this server, with its CRLF.</param>
    public ReadOnlyMemory<byte> ToOctets(ReadOnlySpan<byte> own = default)
    {
        var octets = new ArrayBufferWriter<byte>();
        for (var i = 0; i <= fields.Count; i++)
        {
            if (i == _fieldsBeforeOwn)
            {
                octets.Write(own);
            }

            if (i < fields.Count)
            {
                octets.Write(fields[i].Octets.Span);
                octets.Write("\r\n"u8);
            }
        }

        octets.Write("\r\n"u8);
        return octets.WrittenMemory;
    }

    // In a milter's position, this server's Received field counts as a field, although it is not in the list of fields.
    private void Insert(int place, HeaderField field)
    {
        var isAbove = place <= _fieldsBeforeOwn;
        fields.Insert(isAbove ? place : place - 1, field);
        _fieldsBeforeOwn += isAbove ? 1 : 0;
    }

    // The milter names a field and gives an index. Index 1 means the first field with that name. An empty value deletes the field. If the field does not exist,
    // it is added, as in Sendmail.
    private void Change(MilterReply change, bool hasLeadingSpace)
    {
        var left = Math.Max(1, change.Index);
        var name = Encoding.Latin1.GetBytes(change.Text);
        for (var i = 0; i < fields.Count; i++)
        {
            if (!Ascii.EqualsIgnoreCase(fields[i].Name, name) || --left > 0)
            {
                continue;
            }

            if (change.More.Length == 0)
            {
                fields.RemoveAt(i);
                _fieldsBeforeOwn -= i < _fieldsBeforeOwn ? 1 : 0;
            }
            else
            {
                fields[i] = Format(change, hasLeadingSpace);
            }

            return;
        }

        if (change.More.Length > 0 && fields.Count < MostFields)
        {
            fields.Add(Format(change, hasLeadingSpace));
        }
    }

    private static bool IsOfName(char character) => character is > ' ' and <= '~' and not ':';

    // Milters fold long fields with LF alone. A continuation line that does not begin with a blank or tab gets a tab.
    private static HeaderField Format(MilterReply change, bool hasLeadingSpace)
    {
        var text = new StringBuilder(change.Text.Length + change.More.Length + 8);
        foreach (var character in change.Text.Where(IsOfName))
        {
            text.Append(character);
        }

        text.Append(hasLeadingSpace ? ":" : ": ");
        var lines = change.More.Replace("\r", "", StringComparison.Ordinal).TrimEnd('\n').Split('\n');
        for (var i = 0; i < lines.Length; i++)
        {
            text.Append(i == 0 ? "" : lines[i].Length > 0 && lines[i][0] is ' ' or '\t' ? "\r\n" : "\r\n\t").Append(lines[i]);
        }

        return HeaderField.Of(Encoding.Latin1.GetBytes(text.ToString()));
    }
}
