namespace MailProxy.Directory.Scram;

/// <summary>
/// Returns a salt and a number of rounds even for unknown user names, so that SCRAM clients cannot find out who has an account. For a user with SCRAM keys, the
/// result is the stored salt. For all other names, the salt is a hash of the name, made with a secret key.
/// </summary>
internal sealed class ChallengingDirectory : DelegatingDirectory
{
    // The length of a salt in octets. The tools doveadm and OpenLDAP's module pw-scram write salts of the same length.
    private const int SaltOctets = 16;

    private readonly byte[] _key;
    private readonly int _rounds;

    /// <param name="directory">The directory to wrap. It must not have been started yet. Disposing the wrapper also disposes this directory.</param>
    /// <exception cref="ArgumentException">The file with the secret key cannot be read.</exception>
    public ChallengingDirectory(IDirectoryProvider directory, ChallengeOptions options)
        : base(directory)
    {
        _rounds = options.Rounds;
        var (key, problem) = options.KeyFile is null ? (RandomNumberGenerator.GetBytes(32), null) : KeyFile.Read(options.KeyFile);
        _key = key ?? throw new ArgumentException(problem, nameof(options));
    }

    public override async ValueTask<ChallengeResult> ChallengeAsync(ChallengeRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        var result = await Inner.ChallengeAsync(request, cancellationToken);

        // A made-up salt is computed even for a user who has a stored salt, so that the answer always takes the same time.
        var made = new ScramParameters(SaltOf(result.UserName ?? request.UserName, request.Scheme), _rounds);
        return result.Outcome == ChallengeOutcome.TemporarilyUnavailable ? result : result with { Parameters = result.Parameters ?? made };
    }

    private byte[] SaltOf(string name, string scheme) =>
        HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes($"{scheme}\0{name.ToLowerInvariant()}"))[..SaltOctets];
}
