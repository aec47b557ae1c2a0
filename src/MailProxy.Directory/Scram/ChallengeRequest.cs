namespace MailProxy.Directory.Scram;

/// <summary>A SCRAM client's request for the salt and the rounds, from which the client derives the user's keys.</summary>
/// <param name="UserName">The user's name as the client wrote it, in valid UTF-8 without control characters.</param>
public sealed record ChallengeRequest(string UserName, string Scheme, string Protocol, IPEndPoint? Client);

/// <param name="Parameters">
/// The user's salt and rounds, or null if a provider finds no SCRAM keys. <see cref="ChallengingDirectory"/> replaces null with a made-up salt and rounds.
/// </param>
/// <param name="UserName">
/// The canonical form of the name, in lower case and with its domain. Null if the name is not valid. The canonical name is returned even if the user does not
/// exist.
/// </param>
public sealed record ChallengeResult(ChallengeOutcome Outcome, ScramParameters? Parameters = null, string? UserName = null, string Detail = "");

/// <summary>The salt and the rounds. A SCRAM client derives the user's keys from these values and the password (RFC 5802 5.1).</summary>
/// <param name="Salt">Random octets, which are not secret.</param>
public sealed record ScramParameters(ReadOnlyMemory<byte> Salt, int Rounds);
