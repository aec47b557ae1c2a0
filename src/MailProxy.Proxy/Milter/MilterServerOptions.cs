namespace MailProxy.Proxy.Milter;

public sealed class MilterServerOptions
{
    /// <summary>Name of the milter in logs and metrics.</summary>
    public string Name { get; set; } = "";

    /// <summary>Address of the milter: host:port or unix:/path.</summary>
    public string Address { get; set; } = "";

    /// <summary>Ask this milter about mail on MX listeners.</summary>
    public bool Mx { get; set; } = true;

    /// <summary>Ask this milter about mail that users submit and the proxy relays.</summary>
    public bool Submission { get; set; } = true;

    /// <summary>
    /// What happens to a message when the milter cannot be asked. tempfail: the sender gets 451 and tries again. accept: the message goes on without this
    /// milter. Do not use accept for milters that sign messages.
    /// </summary>
    /// <remarks>The default is the same as for Postfix's milter_default_action.</remarks>
    public MilterFailure OnFailure { get; set; } = MilterFailure.TempFail;

    /// <summary>Timeout for connecting to the milter and negotiating the protocol.</summary>
    /// <remarks>
    /// Milters usually run nearby, so a delay of a few seconds already means a fault. Clients wait only 10 minutes for an answer (RFC 5321 4.5.3.2.6).
    /// ConnectTimeout, CommandTimeout and ContentTimeout may therefore be at most 4 minutes each. This leaves time for the stores.
    /// </remarks>
    [Range(typeof(TimeSpan), "00:00:00", "00:04:00", MinimumIsExclusive = true)]
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>How long the proxy waits for the milter's reply to each step that precedes the message's content, such as MAIL or RCPT.</summary>
    /// <remarks>The default is the same as for Postfix's milter_command_timeout.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "00:04:00", MinimumIsExclusive = true)]
    public TimeSpan CommandTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long the proxy waits for each reply of the milter while the milter checks the message's header and body. The timeout starts again when the milter
    /// says that it is still working.
    /// </summary>
    /// <remarks>The default is long, because virus scanners need a while.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "00:04:00", MinimumIsExclusive = true)]
    public TimeSpan ContentTimeout { get; set; } = TimeSpan.FromMinutes(2);

    public IEnumerable<string> Validate(string path)
    {
        if (Name.Length == 0 || Name.Any(c => !char.IsAsciiLetterOrDigit(c) && c is not ('-' or '_' or '.')))
        {
            yield return $"{path}:{nameof(Name)}: give the milter a name of letters, digits, '-', '_' and '.', like opendkim.";
        }

        if (!TryParse(out _))
        {
            yield return $"{path}:{nameof(Address)}: '{Address}' is neither host:port, like 127.0.0.1:8891, nor unix:/path.";
        }

        if (!Mx && !Submission)
        {
            yield return $"{path}:{nameof(Mx)}: this milter is asked nowhere; set {nameof(Mx)} or {nameof(Submission)}, or take it out.";
        }

        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }
    }

    internal bool TryParse(out EndPoint endPoint)
    {
        endPoint = new IPEndPoint(IPAddress.None, 0);
        if (Address.StartsWith("unix:/", StringComparison.Ordinal))
        {
            // In Linux, the path of a UNIX socket has at most 107 bytes, and a NUL follows.
            var path = Address["unix:".Length..];
            if (path.Length > 107)
            {
                return false;
            }

            endPoint = new UnixDomainSocketEndPoint(path);
            return true;
        }

        var colon = Address.LastIndexOf(':');
        if (colon <= 0 || !int.TryParse(Address.AsSpan(colon + 1), out var port) || port is <= 0 or > ushort.MaxValue)
        {
            return false;
        }

        var host = Address[..colon].Trim('[', ']');
        endPoint = IPAddress.TryParse(host, out var address) ? new IPEndPoint(address, port) : new DnsEndPoint(host, port);
        return Uri.CheckHostName(host) != UriHostNameType.Unknown;
    }
}

/// <summary>The treatment of a message when a milter cannot be asked.</summary>
public enum MilterFailure
{
    /// <summary>The sender gets 451 and tries again.</summary>
    TempFail,

    /// <summary>The message is accepted without this milter's check.</summary>
    Accept,
}
