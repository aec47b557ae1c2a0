namespace MailProxy.Directory.Scram;

/// <summary>Searches a user's stored passwords for the salt and the number of rounds that a SCRAM client needs.</summary>
internal static class StoredKeys
{
    /// <summary>
    /// Returns the salt and the rounds of the first password that has SCRAM keys for this scheme. Further passwords are ignored, because a client can get only
    /// one salt.
    /// </summary>
    public static ChallengeResult Of(IEnumerable<PasswordHash> stored, string scheme, string? userName) =>
        stored.OfType<ScramKeys>().FirstOrDefault(keys => keys.Scheme == scheme) is { } found
            ? new ChallengeResult(ChallengeOutcome.Found, new ScramParameters(found.Salt, found.Rounds), userName)
            : new ChallengeResult(ChallengeOutcome.NoKeys, null, userName, $"no keys for {scheme}");

    /// <summary>Returns the salt and the rounds from the passwords that are valid for the client's protocol.</summary>
    public static ChallengeResult Of(IEnumerable<StoredPassword> stored, ChallengeRequest request, string? userName) =>
        Of(stored.Where(password => password.IsFor(request.Protocol)).Select(password => password.Hash), request.Scheme, userName);

    /// <summary>Returns the result NoKeys, for a directory whose server checks passwords itself and does not reveal SCRAM keys.</summary>
    public static ChallengeResult NotShown(string who) => new(ChallengeOutcome.NoKeys, Detail: CannotJudge(who));

    /// <summary>
    /// Returns the message that SCRAM is not possible because the directory's server checks passwords itself. The message names the mechanisms that work.
    /// </summary>
    public static string CannotJudge(string who) =>
        $"{who} checks passwords itself and does not return them, so of the password mechanisms only PLAIN and LOGIN work";
}

/// <summary>
/// The result of a <see cref="ChallengeRequest"/>. Except for TemporarilyUnavailable, all results look the same to a client. So a client cannot find out who
/// has an account.
/// </summary>
public enum ChallengeOutcome
{
    Found,

    /// <summary>
    /// The directory returns no SCRAM keys, and no other provider is asked. Either the user has no keys, or the directory does not reveal them, or the password
    /// is stored in clear. In the last case SCRAM still works, because the proxy can compute the keys from the password.
    /// </summary>
    NoKeys,

    NoSuchUser,

    TemporarilyUnavailable,
}
