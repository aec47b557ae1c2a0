namespace MailProxy.Directory.Scram;

/// <summary>
/// The settings in the section <c>Directory:Challenge</c>: how the proxy makes up a salt and a number of rounds for SCRAM. A client gets made-up values if its
/// user has no SCRAM keys or does not exist.
/// </summary>
public sealed class ChallengeOptions
{
    /// <summary>Number of PBKDF2 iterations. Use the same number as in the stored SCRAM keys.</summary>
    /// <remarks>
    /// The default is the number that doveadm uses. It is also the minimum in RFC 5802 5.1. The number must be the same as in the stored keys, so that clients
    /// cannot find out which users have keys.
    /// </remarks>
    [Range(4_096, PasswordLimits.Pbkdf2Rounds)]
    public int Rounds { get; set; } = 4_096;

    /// <summary>
    /// File with at least 32 random bytes, from which the proxy makes up salts for unknown users. Use the same file on all proxies. Required if a SCRAM
    /// mechanism is offered.
    /// </summary>
    public string? KeyFile { get; set; }

    public IEnumerable<string> Validate(string path)
    {
        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }

        if (KeyFile is not null && Directory.KeyFile.Read(KeyFile).Problem is { } problem)
        {
            yield return $"{path}:{nameof(KeyFile)}: {problem}";
        }
    }
}
