namespace MailProxy.Operations;

/// <summary>
/// What an operator asks for. Each property with <see cref="ArgumentAttribute"/> or <see cref="OptionAttribute"/> is a parameter on the command line and in the
/// admin API.
/// </summary>
public abstract record Request
{
    /// <summary>True if this request changes nothing, although its operation can, as with <c>--dry-run</c>.</summary>
    internal virtual bool OnlyLooks => false;

    /// <summary>Returns a sentence if the parameters are wrong or do not go together, else null.</summary>
    internal virtual string? Problem() => null;

    /// <summary>Reads an age such as 30m, 2h or 7d. Returns null for any other text.</summary>
    internal static TimeSpan? AgeOf(string? text)
    {
        if (text is [.. var digits, 's' or 'm' or 'h' or 'd'] && ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var count))
        {
            return TimeSpan.FromSeconds(text[^1] switch { 's' => 1, 'm' => 60, 'h' => 3_600, _ => 86_400 }) * count;
        }

        return null;
    }

    private protected static string? ClientProblem(string? client) =>
        client is null || IPAddress.TryParse(client, out _) ? null : $"--client: '{client}' is not an IP address.";
}

/// <typeparam name="TAnswer">The type of the operation's result.</typeparam>
public abstract record Request<TAnswer> : Request
    where TAnswer : Answer;
