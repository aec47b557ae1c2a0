namespace MailProxy.Store.Mime;

/// <summary>The header of a message or of a part, as far as <see cref="MessageLimits"/> allows.</summary>
internal sealed class MimeHeader
{
    private HashSet<HeaderId>? _cut;

    public List<HeaderField> Fields { get; } = [];

    /// <summary>True if a field is incomplete or left out.</summary>
    public bool IsCut => _cut is not null;

    /// <summary>True if a field with this name is, or may be, incomplete or left out.</summary>
    public bool IsCutAt(string name) => _cut?.Contains(HeaderField.IdOf(name)) == true;

    public void MarkCut(HeaderId id) => (_cut ??= []).Add(id);

    public HeaderField? First(HeaderId id) => Find(id, 0, 1);

    /// <summary>
    /// Returns the last field with this name, or null. If a message wrongly repeats a field, the last one is the oldest, because servers add fields at the top.
    /// </summary>
    public HeaderField? Last(HeaderId id) => Find(id, Fields.Count - 1, -1);

    private HeaderField? Find(HeaderId id, int index, int step)
    {
        for (; index >= 0 && index < Fields.Count; index += step)
        {
            if (Fields[index].Id == id)
            {
                return Fields[index];
            }
        }

        return null;
    }
}
