namespace MailProxy.Store.Serving;

/// <summary>Describes the client whose connection a proxy forwards (XCLIENT), in the form that log lines show.</summary>
internal static class ForwardedClient
{
    /// <summary>The text that log lines show if no XCLIENT was sent, so that the connected client acts for itself.</summary>
    public const string None = "itself";

    public static string Describe(Xclient client) =>
        $"{client.Address?.ToString() ?? "unknown"}:{client.Port?.ToString(CultureInfo.InvariantCulture) ?? "?"} session {client.Session}";
}
