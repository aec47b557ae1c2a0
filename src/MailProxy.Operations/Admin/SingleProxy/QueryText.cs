namespace MailProxy.Operations.Admin.SingleProxy;

/// <summary>
/// Turns a record of strings into the query of a URL, and back. The property <c>MessageId</c> is the parameter
/// <c>message-id</c>. A parameter that is missing or empty is null. Unknown parameters are ignored.
/// </summary>
internal static class QueryText
{
    /// <summary>A mail address has at most 64 + 1 + 255 octets (RFC 5321 4.5.3.1), and other values are shorter.</summary>
    public const int LongestValue = 320;

    private static readonly JsonSerializerOptions Names = new(OperationJson.SparseLine)
    {
        PropertyNamingPolicy = JsonNamingPolicy.KebabCaseLower,
        PropertyNameCaseInsensitive = true,
    };

    public static string Write<TQuery>(TQuery query)
    {
        var parts = JsonSerializer.SerializeToElement(query, Names).EnumerateObject()
            .Select(part => $"{part.Name}={Uri.EscapeDataString(part.Value.GetString()!)}")
            .ToList();
        return parts.Count == 0 ? "" : $"?{string.Join('&', parts)}";
    }

    public static TQuery Read<TQuery>(IQueryCollection query)
    {
        var given = query.Where(part => part.Value != "").ToDictionary(part => part.Key, part => part.Value.ToString());
        return JsonSerializer.SerializeToElement(given, Names).Deserialize<TQuery>(Names)!;
    }

    /// <summary>Returns null unless the text is a number from 1 to <paramref name="most"/>.</summary>
    public static int? NumberOf(string? text, int most)
    {
        var isNumber = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        return isNumber && number >= 1 && number <= most ? number : null;
    }

    /// <summary>Returns a parameter, unless it is too long.</summary>
    public static string? Text(string? value, string name) =>
        value?.Length > LongestValue ? throw Wrong($"{name} takes at most {LongestValue} characters") : value;

    /// <summary>Returns the parameter <c>limit</c>, which is 100 if it is missing.</summary>
    public static int Limit(string? value, int most) =>
        NumberOf(value ?? "100", most) ?? throw Wrong($"limit takes a number from 1 to {most}");

    /// <summary>The error that a proxy answers with status 400.</summary>
    public static OperationException Wrong(string why) => new(why) { IsUsage = true };
}
