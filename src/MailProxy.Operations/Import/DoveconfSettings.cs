namespace MailProxy.Operations.Import;

/// <summary>The settings of a Dovecot Director, as the command <c>doveconf -n</c> prints them.</summary>
internal sealed class DoveconfSettings
{
    // The maximum number of servers in a range of addresses, as in Dovecot.
    private const int MostInRange = 65_536;

    // The Director's settings, each with a note that says what MailProxy does instead. The note is null if the setting is imported.
    private static readonly Dictionary<string, string?> Counterparts = new(StringComparer.Ordinal)
    {
        ["director_mail_servers"] = null,
        ["protocols"] = null,
        ["director_servers"] = "each Director becomes a proxy. Proxies find each other by Consul",
        ["director_username_hash"] =
            "the whole name, in lower case, decides on a user's server. For users who share folders, register the servers with --meta spread=domain",
        ["director_flush_socket"] = "no program is called when a user changes the server. Routing:Servers:Fence is called when a server is silent",
        ["director_user_expire"] = "a user's server stays the same without sessions too",
        ["director_user_kick_delay"] = "a user's next login waits until the old server has closed the sessions",
        ["director_max_parallel_moves"] = "Routing:Servers:PlacesPerSecond limits how many users change their server at a time",
        ["director_max_parallel_kicks"] = "Routing:Servers:PlacesPerSecond limits how many users change their server at a time",
        ["director_ping_idle_timeout"] = "there is no ring of proxies",
        ["director_ping_max_timeout"] = "there is no ring of proxies",
        ["director_output_buffer_size"] = "there is no ring of proxies",
    };

    private readonly List<(int Line, string Block, string Key, string Value)> _settings = [];
    private readonly Stack<string> _blocks = new();

    /// <summary>Adds a line of the configuration. Returns false if the line does not belong to a Dovecot configuration.</summary>
    public bool TryAdd(int line, string text)
    {
        if (text == "}")
        {
            return _blocks.TryPop(out _);
        }

        if (text.EndsWith('{'))
        {
            _blocks.Push(text[..^1].Trim());
            return true;
        }

        if (text.Split('=', 2) is not [var key, var value] || key.Trim() is not { Length: > 0 } name || name.Contains(' ', StringComparison.Ordinal))
        {
            return false;
        }

        _settings.Add((line, string.Join('/', _blocks.Reverse()), name, value.Trim()));
        return true;
    }

    /// <summary>
    /// Returns the servers in <c>director_mail_servers</c>, each with its tag. A range of addresses becomes one server for each address. All these servers have
    /// the same weight.
    /// </summary>
    public IEnumerable<ImportedServer> Servers(LineNotes notes)
    {
        foreach (var (line, _, _, value) in _settings.Where(setting => setting is { Block: "", Key: "director_mail_servers" }))
        {
            foreach (var word in value.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                var (hosts, tag) = word.Split('@', 2) is [var left, var right] ? (left, right) : (word, "");
                var range = Range(hosts);
                if (range is [])
                {
                    notes.Add(line, $"{hosts}: this range ends before it begins, so it names no server");
                }

                if (range is null && !IPAddress.TryParse(hosts, out _))
                {
                    notes.Add(line, $"{hosts}: Dovecot takes every address of this name as a server. The dump lists them");
                }

                foreach (var host in range ?? [hosts.ToLowerInvariant()])
                {
                    yield return new ImportedServer(host) { Tag = tag };
                }
            }
        }
    }

    /// <summary>
    /// Returns the ports and the login method that the Director uses for its servers. The keys and values are those that a mail store has as metadata in
    /// Consul. The result is empty if the file has no settings.
    /// </summary>
    public IReadOnlyDictionary<string, string> Meta(LineNotes notes)
    {
        if (_settings.Count == 0)
        {
            return new Dictionary<string, string>();
        }

        // A Director forwards LMTP to the same port number on which it listens itself.
        var lmtp = _settings.LastOrDefault(
            setting => setting.Block.StartsWith("service lmtp/inet_listener", StringComparison.Ordinal) && setting is { Key: "port", Value: not "0" });
        var fields = Fields().ToList();
        var hash = _settings.LastOrDefault(setting => setting is { Block: "", Key: "director_username_hash" });
        var isByDomain = hash.Value is "%d" or "%Ld" or "%{domain}" or "%L{domain}";
        int[] imported = [lmtp.Line, isByDomain ? hash.Line : 0, .. fields.Select(field => field.Line)];
        foreach (var (line, block, key, _) in _settings.Where(setting => !imported.Contains(setting.Line)))
        {
            var isKnown = Counterparts.TryGetValue(key, out var counterpart) && block.Length == 0;
            if (!isKnown || counterpart is not null)
            {
                notes.Add(line, isKnown ? $"{key}: {counterpart}" : "a setting of Dovecot itself, which is not read");
            }
        }

        var proxy = ProxyFields.Read(fields.Select(field => field.Field), user: null);
        foreach (var lost in proxy.Lost)
        {
            notes.Add(fields[0].Line, lost);
        }

        var protocols = _settings.LastOrDefault(setting => setting is { Block: "", Key: "protocols" }).Value ?? "imap pop3 lmtp";
        var meta = StorePorts.Usual(protocols.Split(' ', StringSplitOptions.RemoveEmptyEntries), proxy.Tls);
        if (proxy.Port is { } port)
        {
            var protocol = StorePorts.ProtocolOf(port) ?? "imap";
            notes.Add(fields[0].Line, $"port {port} is taken for {protocol} only. Set the ports of the others by --meta");
            meta.Remove(protocol.TrimEnd('s'));
            meta[protocol] = port;
        }

        if (lmtp.Value is not null && meta.ContainsKey("lmtp"))
        {
            meta["lmtp"] = lmtp.Value;
        }

        if (isByDomain)
        {
            meta["spread"] = "domain";
        }

        meta["tls"] = proxy.Tls;
        meta["login"] = proxy.Login;
        return meta;
    }

    // The fields for Dovecot's proxy can be in three settings of a passdb: args (for the driver static), default_fields and override_fields.
    private IEnumerable<(int Line, KeyValuePair<string, string> Field)> Fields() =>
        from setting in _settings
        where setting.Block == "passdb" && setting.Key is "default_fields" or "override_fields" or "args"
        from word in setting.Value.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        let field = word.Split('=', 2)
        where ProxyFields.IsKnown(field[0])
        select (setting.Line, KeyValuePair.Create(field[0], field.Length > 1 ? field[1] : ""));

    // Returns all addresses of a range such as "10.0.0.1-10.0.0.9". Returns null if the text is not a range but a host name, such as "mail-1". The list is
    // empty if the last address comes before the first.
    private static List<string>? Range(string text)
    {
        if (text.Split('-') is not [var from, var to] || !IPAddress.TryParse(from, out var first) || !IPAddress.TryParse(to, out var last)
            || first.AddressFamily != last.AddressFamily)
        {
            return null;
        }

        var octets = first.GetAddressBytes();
        if (octets.AsSpan().SequenceCompareTo(last.GetAddressBytes()) > 0)
        {
            return [];
        }

        var hosts = new List<string> { first.ToString() };
        while (hosts[^1] != last.ToString() && hosts.Count < MostInRange)
        {
            for (var index = octets.Length - 1; index >= 0 && ++octets[index] == 0; index--)
            {
                // This octet wrapped from 255 to 0, so the loop carries 1 to the octet before it.
            }

            hosts.Add(new IPAddress(octets).ToString());
        }

        return hosts;
    }
}
