namespace MailProxy.Import;

/// <summary>
/// Writes a shell script that registers mail servers with Consul. Each server gets its own node in Consul. All servers of one store share a service id.
/// </summary>
internal static class ServerCommands
{
    private const string Head =
        """
        # Registers mail servers with Consul. Read it, then run it by sh. CONSUL_HTTP_ADDR and CONSUL_HTTP_TOKEN count as for Consul's own tools.
        set -eu
        register() {
          curl -fsS -o /dev/null -X PUT -H "X-Consul-Token: ${CONSUL_HTTP_TOKEN:-}" "${CONSUL_HTTP_ADDR:-http://127.0.0.1:8500}/v1/catalog/register" -d "$1"
        }

        """;

    /// <param name="servers">The servers, each with the id of its store.</param>
    /// <param name="notes">Notes for the operator, which become comments in the script.</param>
    public static string Format(IEnumerable<(string Store, ImportedServer Server)> servers, IEnumerable<string> notes)
    {
        var script = new StringBuilder(Head);
        var later = new List<string>();
        foreach (var store in servers.GroupBy(entry => entry.Store, StringComparer.Ordinal))
        {
            // Weights are made as small as possible: 100 and 50 become 2 and 1.
            var divisor = store.Aggregate(0, (known, entry) => Divisor(known, entry.Server.Weight));
            foreach (var (id, server) in store)
            {
                script.Append(CultureInfo.InvariantCulture, $"register '{Json(id, server, Math.Max(1, server.Weight / Math.Max(1, divisor)))}'\n");

                // Consul accepts no weight below 1. If a server has the weight 0 or is down, the script tells the operator to drain it once the proxies run.
                if (server.IsDown || server.Weight == 0)
                {
                    var why = server.IsDown ? "is down" : "gets no users";
                    later.Add($"{server.Host} {why}. When the proxies run: mailproxy servers drain {id} {server.Host}");
                }
            }
        }

        foreach (var note in later.Concat(notes))
        {
            script.Append(CultureInfo.InvariantCulture, $"# {note}\n");
        }

        return script.ToString();
    }

    // The JSON stands between single quotes in the shell script. No value can end these quotes, because the serializer writes a single quote as \u0027.
    private static string Json(string id, ImportedServer server, int weight) => JsonSerializer.Serialize(new
    {
        Node = Setup.Registering.NewServer.NodeNameOf(server.Host),
        Address = server.Host,
        Service = new { ID = id, Service = "mail-store", Address = server.Host, Weights = new { Passing = weight, Warning = weight }, server.Meta },
    });

    private static int Divisor(int one, int other) => other == 0 ? one : Divisor(other, one % other);
}
