using MailProxy.Directory.Lists;

namespace MailProxy.Operations.Import;

// line = user ":" [ name "@" ] host [ ":" port ]                                perditiondb(5)

/// <summary>Reads the users' mail servers from Perdition's popmap. The popmap is the text file from which makegdbm and makebdb make a database.</summary>
public static class PopmapReader
{
    // Perdition logs in with the client's own password. By default, Perdition uses no TLS to the server.
    private static readonly Dictionary<string, string> Meta = new() { ["tls"] = "none", ["login"] = "password" };

    public static ImportedFile Read(ReadOnlySpan<byte> octets, ImportOptions options)
    {
        if (ImportText.LacksMark(octets))
        {
            return ImportedFile.WithoutMark;
        }

        var users = new ImportedUsers(options);
        foreach (var (number, line) in ImportText.Lines(octets))
        {
            var (key, target) = line.Split(':', 2) is [var name, var rest] ? (name.Trim(), rest.Trim()) : ("", "");
            if (line.Split(':')[0].AsSpan().IndexOfAny("^$*(\\") >= 0)
            {
                users.Error(
                    number, "is a regular expression, which has no counterpart. For a whole domain use the Consul key mailproxy/domains/DOMAIN; else give each user a line");
                continue;
            }

            var at = target.LastIndexOf('@');
            var (host, port) = target[(at + 1)..].Split(':', 2) is [var server, var said] ? (server, said) : (target[(at + 1)..], null);
            if (key.Length > 0 && host.Length > 0 && NoValue.Is(host))
            {
                users.Note(number, ImportedUsers.NoServer);
            }
            else if (Uri.CheckHostName(host) is UriHostNameType.Unknown)
            {
                users.Error(number, "is not a line of a popmap: user:host or user:name@host:port");
            }
            else if (users.Begin(number, key) is { } user)
            {
                if (at > 0 && !target[..at].Equals(key, StringComparison.Ordinal))
                {
                    users.Note(number, ProxyFields.OtherName);
                }

                host = host.ToLowerInvariant();
                users.AddServer(user, host, port is null || NoValue.Is(port) ? null : port, Meta);
                users.Add(user with { Home = host });
            }
        }

        return users.ToFile();
    }
}
