namespace MailProxy.Dev;

internal static class DevBanner
{
    /// <summary>
    /// True if the program runs as its own executable. False if it runs through <c>dotnet</c>, which needs the path of <see cref="Library"/> as an argument.
    /// </summary>
    public static bool IsOwnProgram => Path.GetFileNameWithoutExtension(Environment.ProcessPath) is not (null or "dotnet");

    public static string Library => Path.Combine(AppContext.BaseDirectory, "mailproxy.dll");

    /// <summary>The command that starts this program. It has the full path, because mailproxy is probably not on the PATH.</summary>
    public static string Program => IsOwnProgram ? Environment.ProcessPath! : $"dotnet {Library}";

    /// <param name="stores">The stores that run in separate processes.</param>
    public static string Text(DevSettings settings, DevFiles files, IReadOnlyList<DevStoreProcess> stores) => $"""

        A mail cluster is running: {Amount.Of(settings.Stores, "store")} behind {(settings.IsDemo ? "two proxies, with made-up users and traffic" : "one proxy")}. Everything is on 127.0.0.1; Ctrl-C ends it.

          IMAP {settings.Port(143)}   IMAPS {settings.Port(993)}   POP3 {settings.Port(110)}   POP3S {settings.Port(995)}
          submission {settings.Port(587)}   submissions {settings.Port(465)}   MX {settings.Port(25)}   LMTP {settings.Port(24)}   ManageSieve {settings.Port(4190)}
          HTTP {settings.Port(7080)}   admin {settings.Port(7081)}   agent-check {settings.Port(7082)}   admin API {settings.Port(7083)}   Consul API {settings.Port(7500)}

          console   {DevConsole.UrlOf(settings)}
          stores    {(stores.Count == 0 ? "in this process" : string.Join(", ", stores.Select(store => $"{store.Name}: process {store.Id}")))}
          users     alice@example.org, bob@example.org, carol@example.org; password: secret ({files.Users})
          CA        {files.Authority}
          mail      {files.Folder}

        Try:
          swaks --server 127.0.0.1:{settings.Port(25)} --to bob@example.org --from me@example.net
          curl --cacert {files.Authority} --user bob@example.org:secret 'imaps://localhost:{settings.Port(993)}/INBOX?ALL'
          {Program} user move alice@example.org store-2 --config {files.ProxyConfiguration}
          {Program} sessions --config {files.ProxyConfiguration}
          curl -X PUT http://127.0.0.1:{settings.Port(7500)}/v1/kv/mailproxy/users/bob@example.org -d store-2

        """;
}

/// <param name="PortBase">This number is added to every standard port, so that no port needs root.</param>
/// <param name="Data">The folder for all files of the cluster.</param>
/// <param name="LogLevel">The log level in lower case.</param>
/// <param name="OneProcess">True to run the stores in the same process as the proxy.</param>
internal sealed record DevSettings(int PortBase, string Data, int Stores, string LogLevel, bool OneProcess)
{
    /// <summary>True to add a second proxy, many users, and their traffic.</summary>
    public bool IsDemo { get; init; }

    /// <summary>Returns the port at which the cluster offers a service. The argument is the service's standard port.</summary>
    public int Port(int standard) => PortBase + standard;

    /// <summary>The port of a store's service. The first store has number 1.</summary>
    public int StorePort(int store, int service) => PortBase + 9000 + (store * 100) + service;
}
