namespace MailProxy.Store.Mime;

/// <summary>
/// Joins long parameters that were split (RFC 2231 3): <c>name*0=a; name*1=b</c> becomes <c>name=ab</c>. If a piece names a character set or is encoded, the
/// result is <c>name*=...</c> (RFC 2231 4.1). If a numbered piece is missing, the other pieces are not joined.
/// </summary>
internal static class MimeContinuations
{
    private const string Unencoded = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789!#$&+-.^_`{|}~";

    /// <summary>Returns all parameters. A joined parameter stands where its first part was.</summary>
    public static IReadOnlyList<(string Name, string Value)> Join(List<(string Name, string Value)> parameters)
    {
        if (!parameters.Exists(parameter => Part.Read(parameter) is not null))
        {
            return parameters;
        }

        var divided = parameters.Select(Part.Read).OfType<Part>().GroupBy(part => part.Name, StringComparer.OrdinalIgnoreCase)
            .Select(group => group.OrderBy(part => part.Number).ToArray()).Where(IsComplete)
            .ToDictionary(parts => parts[0].Name, StringComparer.OrdinalIgnoreCase);
        var whole = new List<(string Name, string Value)>();
        foreach (var parameter in parameters)
        {
            if (Part.Read(parameter) is not { } part || !divided.TryGetValue(part.Name, out var parts))
            {
                whole.Add(parameter);
            }
            else if (part.Number == 0)
            {
                whole.Add(Join(part.Name, parts));
            }
        }

        return whole;
    }

    private static bool IsComplete(Part[] parts) => parts.Select(part => part.Number).SequenceEqual(Enumerable.Range(0, parts.Length));

    private static (string Name, string Value) Join(string name, Part[] parts)
    {
        if (!Array.Exists(parts, part => part.IsEncoded))
        {
            return (name, string.Concat(parts.Select(part => part.Value)));
        }

        // Only the first part can name a character set and a language. If the first part is not encoded, character set and language are empty.
        var begin = parts[0].IsEncoded ? "" : "''";
        return (name + "*", begin + string.Concat(parts.Select(part => part.IsEncoded ? part.Value : Encode(part.Value))));
    }

    private static string Encode(string value)
    {
        var text = new StringBuilder(value.Length);
        foreach (var octet in value)
        {
            _ = Unencoded.Contains(octet, StringComparison.Ordinal) ? text.Append(octet) : text.Append(CultureInfo.InvariantCulture, $"%{(int)octet:X2}");
        }

        return text.ToString();
    }

    private sealed record Part(string Name, int Number, bool IsEncoded, string Value)
    {
        // Reads a parameter whose name has the form attribute "*" digits ["*"]. Returns null if the name has another form.
        public static Part? Read((string Name, string Value) parameter)
        {
            var isEncoded = parameter.Name.EndsWith('*');
            var name = isEncoded ? parameter.Name[..^1] : parameter.Name;
            var star = name.LastIndexOf('*');
            return star > 0 && int.TryParse(name.AsSpan(star + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                ? new(name[..star], number, isEncoded, parameter.Value)
                : null;
        }
    }
}
