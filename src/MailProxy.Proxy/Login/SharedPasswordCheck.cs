using MailProxy.Proxy.Pop3;

namespace MailProxy.Proxy.Login;

/// <summary>
/// Checks a password for the provider <c>store</c> where no session at the store follows: logs in, and out again. Several clients may wait for it, and the
/// first may leave. So it has a copy of that client's facts, and not its session.
/// </summary>
internal sealed class SharedPasswordCheck : IStoreClient
{
    private static readonly MailProtocol[] Others = [MailProtocol.Imap, MailProtocol.Pop3, MailProtocol.Submission, MailProtocol.Sieve];

    private readonly DirectoryUser _user;
    private readonly AuthenticationRequest _request;
    private readonly LoginServices _services;

    public SharedPasswordCheck(DirectoryUser user, AuthenticationRequest request, LoginServices services, IRouter router, ulong number)
    {
        (_user, _request, _services, Number) = (user, request, services, number);
        Protocol = ProtocolFor(router.Route(user.Name, null).Store, request.Protocol);
        (Client, Local) = (SessionContext.Unmapped(request.Client), SessionContext.Unmapped(request.Facts?.Local));
        var session = request.Facts as SessionContext;
        (TimeToLive, Helo) = (session?.TimeToLive ?? SessionContext.FirstTtl, session?.NameOfHello(session.Helo) ?? "");
    }

    public ulong Number { get; }

    public MailProtocol Protocol { get; }

    public IPEndPoint? Client { get; }

    public IPEndPoint? Local { get; }

    public int TimeToLive { get; }

    public string Helo { get; }

    public ClientName? ClientName { get; set; }

    public string? DirectoryHome { get; set; }

    public RouteDecision? Route { get; set; }

    public LoginTranscript? Transcript => null;

    public long EnteredAt { get; private set; }

    public bool HasHome => false;

    public async Task<AuthenticationResult> RunAsync(CancellationToken stop)
    {
        using var deadline = new SessionDeadline(_services.Deadlines, _services.Settings.Limits.PreLogin, CancellationToken.None, stop);
        var check = new PasswordCheck(_services, new LoginAttempt(_user.Name, "", _request.Secret, _request.Mechanism));
        using var login = new StoreLogin(_user, this, check, NewDialogue(), _services, deadline);
        var failure = await check.RunAsync(_user, this, login, stop);
        if (failure is null)
        {
            await login.LogOutAsync();
        }

        var protocol = ProtocolNames.Of(Protocol);
        _request.Trace?.Invoke($"the login was tried by {protocol} at {Route?.Store?.Key ?? "no store"}");
        if (protocol != _request.Protocol && failure is not null)
        {
            // Another protocol's response code means nothing to the client, and its limit on sessions does not apply.
            failure = failure.Meaning is { ProvesPassword: true } ? null : failure with { UserText = null };
        }

        return DirectoryVerdict.ResultOf(_user, Route?.StoreId, failure);
    }

    public void Enter(SessionPhase phase) => EnteredAt = _services.Time.GetTimestamp();

    public ValueTask ReturnHomeAsync() => ValueTask.CompletedTask;

    // A store may allow a user only some protocols. But the proxy serves HTTP and submission also where the store does not.
    private static MailProtocol ProtocolFor(StoreNode? store, string asked)
    {
        bool IsOffered(MailProtocol protocol) => store is not null && StoreConnector.TryFindPort(store, protocol, out _, out _);
        foreach (var protocol in Others.Where(protocol => ProtocolNames.Of(protocol) == asked))
        {
            if (protocol != MailProtocol.Submission || IsOffered(protocol))
            {
                return protocol;
            }
        }

        return Others.FirstOrDefault(IsOffered, MailProtocol.Imap);
    }

    private IStoreDialogue NewDialogue()
    {
        var tellsClient = _services.Settings.Stores.TellClientAddress;
        return Protocol switch
        {
            MailProtocol.Imap => new ImapStoreDialogue(tellsClient),
            MailProtocol.Pop3 => new Pop3StoreDialogue(tellsClient),
            MailProtocol.Sieve => new SieveStoreDialogue(tellsClient, _services.SieveExtensions, _services.Time),
            _ => new SmtpStoreDialogue(tellsClient, _services.HomeExtensions),
        };
    }
}
