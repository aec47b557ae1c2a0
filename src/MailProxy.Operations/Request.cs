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

    /// <summary>Reads an age such as 30m, 1h30m or 7d. Returns null for any other text, also for 1M, which may be meant as a month.</summary>
    internal static TimeSpan? AgeOf(string? text) =>
        TimeText.TryReadUnits(text, out var age) && !text!.Contains('M', StringComparison.Ordinal) && age.Days <= ushort.MaxValue ? age : null;

    private protected static string? ClientProblem(string? client) =>
        client is null || IPAddress.TryParse(client, out _) ? null : $"--client: '{client}' is not an IP address.";
}

/// <typeparam name="TAnswer">The type of the operation's result.</typeparam>
public abstract record Request<TAnswer> : Request
    where TAnswer : Answer;
