namespace MailProxy.Store.Engine.Archive;

/// <summary>
/// The name of an archived message in the bucket:
/// <code>
/// name = user "/" yyyy "/" MM "/" dd "/" HHmmss "." fff "-" link "-" digest ".eml"     ; UTC; link and digest in lower-case hex
/// </code>
/// </summary>
internal static class ObjectName
{
    private const string TimeFormat = "yyyy/MM/dd/HHmmss.fff";
    private const string Extension = ".eml";

    public static string Of(ArchiveEntry entry, string digest)
    {
        var time = DateTimeOffset.FromUnixTimeMilliseconds(entry.Time).ToString(TimeFormat, CultureInfo.InvariantCulture);
        return string.Create(CultureInfo.InvariantCulture, $"{FileNames.OfUser(entry.User)}/{time}-{entry.Link:x}-{digest}{Extension}");
    }

    /// <summary>Returns the entry for an object, without its size. Returns null if no store makes this name, or if it has a shortened user.</summary>
    /// <param name="user">The object's user, if that is known.</param>
    public static ArchiveEntry? Read(string name, string? user = null)
    {
        if (name.Split('/', 2) is not [var folder, var rest] || rest.Split('-') is not [var timeText, var linkText, var last]
            || !CanonicalUser.TryParse(user ?? Uri.UnescapeDataString(folder), out var owner)
            || !DateTimeOffset.TryParseExact(timeText, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            || time < DateTimeOffset.UnixEpoch
            || !ulong.TryParse(linkText, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var link))
        {
            return null;
        }

        var entry = new ArchiveEntry(owner, time.ToUnixTimeMilliseconds(), link, Object: name);
        var digest = Path.GetFileNameWithoutExtension(last);
        return digest.Length > 0 && digest.All(char.IsAsciiHexDigitLower) && Of(entry, digest) == name ? entry : null;
    }
}
