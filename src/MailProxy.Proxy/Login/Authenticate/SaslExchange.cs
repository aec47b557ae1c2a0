namespace MailProxy.Proxy.Login.Authenticate;

/// <summary>
/// The server side of SASL for all protocols. Runs the exchange of a mechanism, and returns the credentials. PLAIN (RFC 4616) and LOGIN are implemented here,
/// and other mechanisms in their own files.
/// </summary>
internal sealed class SaslExchange(ProtocolConnection wire, DialogueSettings settings, ISaslProfile profile)
{
    private const int MessageLimit = 9_216;

    public enum Refusal
    {
        /// <summary>The client cancelled with <c>*</c>.</summary>
        Cancelled,

        /// <summary>The client's message or its base64 is invalid.</summary>
        Malformed,

        UnknownMechanism,

        Closed,

        /// <summary>A line was too long, so the session ends.</summary>
        TooLong,
    }

    /// <param name="initialResponse">The SASL response that came with the command, still in base64, or null if there was none.</param>
    public async ValueTask<(LoginAttempt? Attempt, Refusal Refusal)> RunAsync(string mechanism, byte[]? initialResponse, CancellationToken cancellationToken)
    {
        var name = mechanism.ToUpperInvariant();
        if (!settings.Offers.Mechanisms.Offers(name, settings.Offered))
        {
            return (null, Refusal.UnknownMechanism);
        }

        switch (name)
        {
            case "PLAIN":
                return ReadPlain(await StepAsync("", initialResponse, cancellationToken));
            case "LOGIN":
                return await RunLoginAsync(initialResponse, cancellationToken);
            case "OAUTHBEARER" or "XOAUTH2":
                var (bearer, refused) = await StepAsync("", initialResponse, cancellationToken);
                return bearer is null ? (null, refused) : (BearerExchange.Read(name, bearer, this), Refusal.Malformed);
            case "EXTERNAL":
                return await ExternalExchange.RunAsync(this, settings, initialResponse, cancellationToken);
            case GssapiExchange.Mechanism:
                return await GssapiExchange.RunAsync(this, settings, initialResponse, cancellationToken);
            case "CRAM-MD5":
                return await CramExchange.RunAsync(this, settings, initialResponse, cancellationToken);
            case var scram when ScramExchange.IsScram(scram):
                return await new ScramExchange(this, settings, scram).RunAsync(initialResponse, cancellationToken);
            default:
                return (null, Refusal.UnknownMechanism);
        }
    }

    /// <summary>
    /// Sends the server's last SASL message, and reads the client's empty answer (RFC 5802 5, RFC 7628 3.2.3). Returns false when the client left, cancelled or
    /// sent an invalid response.
    /// </summary>
    /// <param name="isSuccess">
    /// True if the login succeeded. After a successful login, some protocols can send the server's last message with their OK, which saves a round trip (RFC
    /// 4422 3.6).
    /// </param>
    public async ValueTask<bool> ConcludeAsync(ReadOnlyMemory<byte> challenge, bool isSuccess, CancellationToken cancellationToken)
    {
        var text = Convert.ToBase64String(challenge.Span);
        return (isSuccess && profile.TryKeepLastMessage(text)) || (await StepAsync(text, null, cancellationToken)).Message is not null;
    }

    private static (LoginAttempt? Attempt, Refusal Refusal) ReadPlain((byte[]? Message, Refusal Refusal) step)
    {
        if (step.Message is not { } message)
        {
            return (null, step.Refusal);
        }

        var status = SaslPlain.TryParse(message, out var plain);
        Array.Clear(message);
        return status == ReadStatus.Done && plain is not null
            ? (new LoginAttempt(plain.AuthenticationId, plain.AuthorizationId, new Secret(plain.Password), "PLAIN"), default)
            : (null, Refusal.Malformed);
    }

    private async ValueTask<(LoginAttempt? Attempt, Refusal Refusal)> RunLoginAsync(byte[]? initialResponse, CancellationToken cancellationToken)
    {
        // Old clients accept only these two challenges: "Username:" and "Password:" in base64 (draft-murchison-sasl-login).
        var (user, refusal) = await StepAsync("VXNlcm5hbWU6", initialResponse, cancellationToken);
        if (user is null)
        {
            return (null, refusal);
        }

        (var password, refusal) = await StepAsync("UGFzc3dvcmQ6", null, cancellationToken);
        if (password is null)
        {
            return (null, refusal);
        }

        if (!CredentialText.TryName(user, out var name) || !CredentialText.IsPassword(password))
        {
            Array.Clear(password);
            return (null, Refusal.Malformed);
        }

        return (new LoginAttempt(name, "", new Secret(password), "LOGIN"), default);
    }

    /// <param name="initialResponse">The response that came with the command, still in base64, or null to ask the client for a response.</param>
    internal ValueTask<(byte[]? Message, Refusal Refusal)> StepAsync(string challenge, byte[]? initialResponse, CancellationToken cancellationToken) =>
        initialResponse is null ? AskAsync(challenge, cancellationToken) : new(Take(initialResponse, isInitial: true));

    private async ValueTask<(byte[]? Message, Refusal Refusal)> AskAsync(string challenge, CancellationToken cancellationToken)
    {
        if (!await wire.SendAsync(profile.FrameChallenge(challenge), cancellationToken))
        {
            return (null, Refusal.Closed);
        }

        var line = await profile.ReadResponseAsync(cancellationToken);
        return line.Status switch
        {
            WireStatus.Done => Take(line.Value!, isInitial: false),
            WireStatus.Closed => (null, Refusal.Closed),
            WireStatus.TooLong => (null, Refusal.TooLong),
            _ => (null, Refusal.Malformed),
        };
    }

    // Decodes a SASL response. The received bytes are overwritten, because they may contain a password.
    private static (byte[]? Message, Refusal Refusal) Take(byte[] response, bool isInitial)
    {
        if (response is [(byte)'*'])
        {
            return (null, Refusal.Cancelled);
        }

        var status = SaslBase64.TryDecode(new ReadOnlySequence<byte>(response), isInitial, MessageLimit, out var message);
        Array.Clear(response);
        return status == ReadStatus.Done ? (message, default) : (null, Refusal.Malformed);
    }
}
