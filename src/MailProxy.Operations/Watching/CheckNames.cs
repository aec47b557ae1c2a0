namespace MailProxy.Operations.Watching;

/// <summary>The names of a proxy's checks in <c>/readyz?verbose</c>, by which <see cref="ProblemFinder"/> knows them.</summary>
internal static class CheckNames
{
    public const string Listeners = "listeners";
    public const string Drain = "drain";
    public const string OpenFiles = "open files";
    public const string Configuration = "configuration";
    public const string Certificates = "certificates";
    public const string Directory = "directory";
    public const string Routing = "routing";
    public const string Stores = "stores";
    public const string Relays = "relays";
    public const string SharedCounts = "shared counts";
    public const string Log = "log";
}
