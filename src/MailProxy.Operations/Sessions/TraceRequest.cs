namespace MailProxy.Operations.Sessions;

public sealed record TraceRequest : Request<Ended>
{
    [Option("Only logins of this user. The name as for a login.")]
    public string? User { get; init; }

    [Option("Only logins from this address or network, such as 192.0.2.0/24.", Placeholder = "ADDRESS")]
    public string? Client { get; init; }

    [Option("End after this time.", Min = 1, Max = AdminLimits.MostTraceSeconds)]
    public int Seconds { get; init; } = 300;

    internal override string? Problem() =>
        Client is null ? string.IsNullOrWhiteSpace(User) ? "Name a user by --user, or an address by --client." : null
        : AdminTraceFilter.NetworkOf(Client) is null ? $"--client: '{Client}' is neither an IP address nor a network such as 192.0.2.0/24." : null;
}

/// <summary>A line that a mail program, a proxy or a store has sent.</summary>
public sealed record TraceLine(string Node, DateTimeOffset Time, double Milliseconds, string Session, string From, string? To, string Text) : Answer
{
    internal override string ToText() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Time.ToLocalTime():HH:mm:ss.fff} {Node} {Session} {(To is null ? From : $"to {To}"),-9} {ControlCharacters.Escape(Text)}");
}
