using MailProxy.Protocols.Pop3;

namespace MailProxy.Proxy.Pop3;

/// <summary>The POP3 dialogue with a store until login: greeting, STLS, XCLIENT if offered, then AUTH, or USER and PASS.</summary>
internal sealed class Pop3StoreDialogue(bool tellClientAddress) : IStoreDialogue
{
    public const int LineLimit = 8_192;

    private const string CouriersGreeting = "Hello there.";

    // A SASL response that would make the command AUTH longer than 255 bytes is sent after the store's "+" (RFC 5034 4).
    private const int CommandLimit = 255;

    // During AUTH, the store can send "+" at most this many times: once to ask for the SASL response, and once to report an error, which the proxy must answer.
    private const int TurnLimit = 2;

    private static readonly ParsedReplyCache<Pop3Reply> Replies = new(
        static (in ReadOnlySequence<byte> buffer, out Pop3Reply? value, out SequencePosition end) => Pop3Reply.TryRead(buffer, LineLimit, out value, out end));

    public async ValueTask<Outcome<StoreWelcome>> LogInAsync(ProtocolConnection store, StoreLeg leg, CancellationToken cancellationToken)
    {
        var greeting = (await ReadAsync(store, cancellationToken)).Value;
        if (greeting is not { Kind: Pop3ReplyKind.Ok })
        {
            return Fault(greeting, "greeting");
        }

        leg.Attempts?.Greeted();

        if (leg.UpgradeWith is not null && await StartTlsAsync(store, leg.UpgradeWith, cancellationToken) is { } failure)
        {
            return Outcome<StoreWelcome>.Failed(failure);
        }

        // Without TLS, only Dovecot trusts a proxy, and says so in its greeting. That spares other stores a CAPA.
        var isGreetingOffer = OffersXclient(greeting);
        var mayTell = isGreetingOffer || store.Connection.Tls() is { IsEncrypted: true };
        var isToIdentify = tellClientAddress && mayTell && leg.Client is not null;

        var pipelining = leg.Attempts?.Endpoint is { } endpoint ? Pop3Pipelining.Of(endpoint) : new();
        var opening = new Pop3Opening(pipelining, isGreetingOffer);
        var mayBeCourier = leg.Method == StoreLoginMethod.Master && greeting.Text == CouriersGreeting;
        var needsOffers = leg.Method == StoreLoginMethod.Bearer || mayBeCourier || (isToIdentify && !isGreetingOffer);
        var isDue = leg.Method == StoreLoginMethod.Password && pipelining.ShallAsk();
        if (needsOffers || isDue)
        {
            // A Courier must not get the master's password.
            if (!await opening.AskForOffersAsync(store, mayPipeline: !mayBeCourier, cancellationToken))
            {
                return Fault(null, "CAPA");
            }
        }

        if (leg.Method == StoreLoginMethod.Master && opening.Offers.Has("IMPLEMENTATION", "Courier"))
        {
            return Outcome<StoreWelcome>.Failed(ProxyFailure.StoreRefusedLogin, StoreSaslExchange.IsCourier);
        }

        if (isToIdentify && await opening.IdentifyAsync(store, leg, cancellationToken) is { } refused)
        {
            return Outcome<StoreWelcome>.Failed(refused);
        }

        return leg.Method == StoreLoginMethod.Password
            ? await LogInWithPasswordAsync(store, leg, greeting, opening, cancellationToken)
            : await LogInWithSaslAsync(store, leg, greeting, opening, cancellationToken);
    }

    /// <summary>For a health probe: reads the store's greeting and starts TLS, but does not log in. Returns the problem, or null if there is none.</summary>
    public static async ValueTask<FailureReport?> OpenAsync(ProtocolConnection store, StoreLeg leg, CancellationToken cancellationToken)
    {
        var greeting = (await ReadAsync(store, cancellationToken)).Value;
        if (greeting is not { Kind: Pop3ReplyKind.Ok })
        {
            return Fault(greeting, "greeting").Report;
        }

        leg.OffersXclient = OffersXclient(greeting);
        return leg.UpgradeWith is null ? null : await StartTlsAsync(store, leg.UpgradeWith, cancellationToken);
    }

    private static async ValueTask<Outcome<StoreWelcome>> LogInWithSaslAsync(
        ProtocolConnection store, StoreLeg leg, Pop3Reply greeting, Pop3Opening opening, CancellationToken cancellationToken)
    {
        if (StoreSaslExchange.MechanismOf(leg.Method, name => opening.Offers.Has("SASL", name)) is not { } mechanism)
        {
            opening.Forget();
            return Outcome<StoreWelcome>.Failed(ProxyFailure.StoreRefusedLogin, StoreSaslExchange.Lacks);
        }

        var exchange = StoreSaslExchange.Begin(leg, mechanism);
        var command = $"AUTH {mechanism}";
        var isOneLine = command.Length + 1 + exchange.Length + 2 <= CommandLimit;
        store.Write(command);
        await (isOneLine ? exchange.Say(store.Write(" ")) : store).SendAsync("\r\n", cancellationToken);
        if (await opening.ReadRepliesAsync(store, cancellationToken) is { } failure)
        {
            exchange.Forget();
            return Outcome<StoreWelcome>.Failed(failure);
        }

        for (var turn = 0; ; turn++)
        {
            var reply = (await ReadAsync(store, cancellationToken)).Value;
            if (reply is not { Kind: Pop3ReplyKind.Continuation } || turn == TurnLimit)
            {
                // An OK is invalid if the store sends it before it has received the SASL response.
                var isSaid = isOneLine || turn > 0;
                exchange.Forget();
                return Verdict(greeting, isSaid || reply is { Kind: Pop3ReplyKind.Err } ? reply : null, hasSecret: isSaid, exchange.Error);
            }

            await exchange.Answer(store, reply.Text).SendAsync("\r\n", cancellationToken);
        }
    }

    private static async ValueTask<Outcome<StoreWelcome>> LogInWithPasswordAsync(
        ProtocolConnection store, StoreLeg leg, Pop3Reply greeting, Pop3Opening opening, CancellationToken cancellationToken)
    {
        if (opening.MayPipeline)
        {
            return await LogInPipelinedAsync(store, leg, greeting, opening, cancellationToken);
        }

        await store.SendAsync($"USER {leg.User}\r\n", cancellationToken);
        var named = (await ReadAsync(store, cancellationToken)).Value;
        if (named is not { Kind: Pop3ReplyKind.Ok })
        {
            return Verdict(greeting, named, hasSecret: false);
        }

        await store.Write("PASS ").Write(leg.Secret.Octets.Span).SendAsync("\r\n", cancellationToken);
        return Verdict(greeting, (await ReadAsync(store, cancellationToken)).Value, hasSecret: true);
    }

    private static async ValueTask<Outcome<StoreWelcome>> LogInPipelinedAsync(
        ProtocolConnection store, StoreLeg leg, Pop3Reply greeting, Pop3Opening opening, CancellationToken cancellationToken)
    {
        Pop3Reply? reply = null;
        var isNamed = false;
        try
        {
            await store.Write($"USER {leg.User}\r\nPASS ").Write(leg.Secret.Octets.Span).SendAsync("\r\n", cancellationToken);
            if (await opening.ReadRepliesAsync(store, cancellationToken) is { } failure)
            {
                return Outcome<StoreWelcome>.Failed(failure);
            }

            reply = (await ReadAsync(store, cancellationToken)).Value;
            if (reply is { Kind: Pop3ReplyKind.Ok })
            {
                isNamed = true;
                reply = (await ReadAsync(store, cancellationToken)).Value;
            }
        }
        finally
        {
            if (reply is null)
            {
                opening.Forget();
            }
        }

        return Verdict(greeting, reply, hasSecret: isNamed);
    }

    private static async ValueTask<FailureReport?> StartTlsAsync(ProtocolConnection store, TlsClientSettings settings, CancellationToken cancellationToken)
    {
        await store.SendAsync("STLS\r\n", cancellationToken);
        var reply = (await ReadAsync(store, cancellationToken)).Value;
        return reply is { Kind: Pop3ReplyKind.Ok }
            ? HandshakeProblem.ReportOf(store.Connection, await store.Connection.Tls()!.BecomeClientAsync(settings, cancellationToken))
            : new FailureReport(ProxyFailure.StoreTlsFailed, $"STLS: {reply?.Text ?? "no answer"}", null);
    }

    private static bool OffersXclient(Pop3Reply greeting) => greeting.Code.Equals("XCLIENT", StringComparison.OrdinalIgnoreCase);

    // The result has a value only if the store sent a valid reply.
    public static ValueTask<WireRead<Pop3Reply>> ReadAsync(ProtocolConnection store, CancellationToken cancellationToken) =>
        store.ReadAsync(Replies.Parser, cancellationToken);

    public static Outcome<StoreWelcome> Fault(Pop3Reply? reply, string stage) =>
        Outcome<StoreWelcome>.Failed(ProxyFailure.StoreProtocolError, $"{stage}: {reply?.Text ?? "no valid answer"}");

    private static Outcome<StoreWelcome> Verdict(Pop3Reply greeting, Pop3Reply? reply, bool hasSecret, string saslError = "")
    {
        switch (reply)
        {
            case null:
                return Fault(null, "login");
            case { Kind: Pop3ReplyKind.Ok }:
                return new StoreWelcome("", reply.Text.Length == 0 ? "Logged in." : reply.Text);
            case { Kind: Pop3ReplyKind.Continuation }:
                return Fault(reply, "login");
        }

        var detail = $"login: -ERR [{reply.Code}] {reply.Text}{saslError}";
        if (reply.Code?.StartsWith("REFERRAL/", StringComparison.OrdinalIgnoreCase) == true)
        {
            return Outcome<StoreWelcome>.Failed(new FailureReport(ProxyFailure.StoreReferred, detail, null, null, UserReferral.OfPop3(reply.Code)));
        }

        var refusal = StoreReply.Of(hasSecret ? ReplyStage.Pop3Login : ReplyStage.Pop3Name, "-ERR", reply.Code, reply.Text);
        return Outcome<StoreWelcome>.Failed(LoginRefusal.ReportOf(refusal with { Greeting = $"{greeting.Code} {greeting.Text}" }, detail));
    }
}
