namespace MailProxy.Proxy.Milter;

/// <summary>The settings for milters, which check and change messages on MX and submission listeners.</summary>
public sealed class MilterOptions
{
    /// <summary>The milters, in the order in which they are asked.</summary>
    public List<MilterServerOptions> Servers { get; set; } = [];

    /// <summary>Bytes of a message that are kept in memory while it arrives or milters check it. The rest goes into a temporary file.</summary>
    /// <remarks>
    /// Nine out of ten messages are smaller than 128 KiB. A limit below 4 KiB saves nothing, because 4 KiB is one memory page. With a limit above 16 MiB, a few
    /// dozen messages would need much memory.
    /// </remarks>
    [Range(4_096, 16 * 1024 * 1024)]
    public int SpoolMemory { get; set; } = 128 * 1024;

    /// <summary>Folder for the temporary files of messages (the spool), also without milters. Empty: the system's folder for temporary files.</summary>
    /// <remarks>The folder always looks empty, because the proxy deletes the name of each temporary file right after opening the file.</remarks>
    public string SpoolPath { get; set; } = "";

    /// <summary>
    /// Bytes that all messages together may have in the spool. Beyond that, slow messages and those for milters get 452.
    /// 0: 16 times Limits:MessageSize, and at least 1 GiB.
    /// </summary>
    [Range(0, double.PositiveInfinity)]
    public long SpoolSize { get; set; }

    /// <summary>
    /// Bytes that the messages from one IPv4 address or IPv6 /64 may have in the spool. 0: a quarter of SpoolSize, and at
    /// least twice Limits:MessageSize.
    /// </summary>
    [Range(0, double.PositiveInfinity)]
    public long SpoolSizePerAddress { get; set; }

    /// <summary>How long all milters together may take for a message after its final dot. It must be shorter than Limits:RelayVerdict.</summary>
    /// <remarks>
    /// Clients wait 10 minutes for the answer to the final dot (RFC 5321 4.5.3.2.6), and the proxy answers within 9 minutes (Limits:RelayVerdict). Stores get
    /// the message only when the milters have finished. A store needs at least 2 minutes: one for a new connection, and one to take the message.
    /// </remarks>
    [Range(typeof(TimeSpan), "00:00:00", "00:07:00", MinimumIsExclusive = true)]
    public TimeSpan MessageTimeout { get; set; } = TimeSpan.FromMinutes(4);

    /// <summary>Look up clients' host names in the DNS for the milters, as Postfix does. If off, the milters get only the address.</summary>
    /// <remarks>Many rules of spam filters need the client's host name.</remarks>
    public bool ClientNames { get; set; } = true;

    /// <summary>
    /// What happens to a message that a milter wants to quarantine. reject: it is refused. mark: it is delivered with the header X-MailProxy-Quarantine.
    /// </summary>
    public MilterQuarantine Quarantine { get; set; } = MilterQuarantine.Reject;

    internal (long InAll, long PerAddress) SpoolLimits(long messageSize)
    {
        var largest = Math.Min(messageSize, long.MaxValue / 16);
        var inAll = SpoolSize > 0 ? SpoolSize : Math.Max(16 * largest, 1024 * 1024 * 1024);
        return (inAll, SpoolSizePerAddress > 0 ? SpoolSizePerAddress : Math.Max(inAll / 4, 2 * largest));
    }

    public IEnumerable<string> Validate(string path)
    {
        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }

        if (SpoolPath.Length > 0 && !System.IO.Directory.Exists(SpoolPath))
        {
            yield return $"{path}:{nameof(SpoolPath)}: there is no folder '{SpoolPath}'.";
        }

        for (var i = 0; i < Servers.Count; i++)
        {
            foreach (var error in Servers[i].Validate($"{path}:{nameof(Servers)}:{i}"))
            {
                yield return error;
            }
        }

        foreach (var twice in Servers.GroupBy(server => server.Name, StringComparer.Ordinal).Where(group => group.Count() > 1))
        {
            yield return $"{path}:{nameof(Servers)}: '{twice.Key}' is named twice.";
        }
    }
}

/// <summary>The treatment of a message that a milter wants to quarantine. The proxy has no mail queue in which it could keep the message.</summary>
public enum MilterQuarantine
{
    Reject,

    /// <summary>The message is delivered. The field <c>X-MailProxy-Quarantine</c> tells the stores' filters the reason.</summary>
    Mark,
}
