using System.ComponentModel.DataAnnotations;

namespace MailProxy.Store.Moves;

/// <summary>Settings for copying users from other stores.</summary>
public sealed class MoveOptions
{
    /// <summary>PEM file with the CAs that sign the other stores' certificates. If empty, the store uses the CAs in Tls:ClientAuthorities.</summary>
    public string Authorities { get; set; } = "";

    /// <summary>
    /// PEM file with the certificate that this store shows to other stores. If empty, the store shows the certificate in Tls:Certificate, which must then be
    /// valid for clients as well as for servers.
    /// </summary>
    public string ClientCertificate { get; set; } = "";

    /// <summary>PEM file with the private key of ClientCertificate.</summary>
    public string ClientKey { get; set; } = "";

    /// <summary>Maximum number of messages of one user that are fetched at the same time.</summary>
    /// <remarks>
    /// On a network link with a delay of 1 ms, eight parallel fetches use the whole bandwidth. Each fetch needs an open file and 64 KB of memory.
    /// </remarks>
    [Range(1, 64)]
    public int PullConnections { get; set; } = 8;

    /// <summary>Maximum number of users whose mail is copied to this store at the same time. Later passes of moves may add as many again.</summary>
    [Range(1, 64)]
    public int MaxPulls { get; set; } = 4;

    /// <summary>
    /// How long this store keeps the mail that an interrupted move has copied here. After this time, the copy is deleted. Exception: the copy is kept while the
    /// source store still refuses the user because of the move.
    /// </summary>
    /// <remarks>The default is a day, so that a move that was interrupted in the evening can be continued in the morning.</remarks>
    [Range(typeof(TimeSpan), "00:10:00", "365.00:00:00")]
    public TimeSpan StagedKeep { get; set; } = TimeSpan.FromDays(1);

    /// <summary>Returns a line for each wrong setting: the setting's path, and what to do.</summary>
    public IEnumerable<string> Validate(string path)
    {
        if (Authorities.Length > 0 && Problem(() => PemFiles.LoadCertificates(Authorities).ToList().ForEach(one => one.Dispose())) is { } authorities)
        {
            yield return $"{path}:Authorities: {authorities}";
        }

        if (ClientCertificate.Length > 0 && ClientKey.Length > 0
            && Problem(() => PemFiles.LoadWithKey(ClientCertificate, ClientKey).Dispose()) is { } certificate)
        {
            yield return $"{path}:ClientCertificate: {certificate}";
        }

        if (ClientCertificate.Length > 0 != ClientKey.Length > 0)
        {
            yield return $"{path}:ClientKey: a certificate needs both ClientCertificate and ClientKey.";
        }

        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }
    }

    private static string? Problem(Action load)
    {
        try
        {
            load();
            return null;
        }
        catch (CertificateFileException exception)
        {
            return exception.Message;
        }
    }
}
