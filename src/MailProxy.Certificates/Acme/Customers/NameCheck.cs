using System.Security.Cryptography;

namespace MailProxy.Certificates.Acme.Customers;

/// <summary>
/// Tests that a host name leads to this cluster, because the CA limits failed orders. Each of its addresses must be one of the proxies' own names, or have a
/// proxy that answers at port 80. The first test is needed where a proxy cannot reach its own public address.
/// </summary>
internal sealed class NameCheck(AcmeNode node) : IDisposable
{
    private const string ProbePrefix = "mailproxy-probe-";
    private const int ChallengePort = 80;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly AcmeSeal _seal = new(node.Acme);

    // A customer chooses the address. So no redirect is followed, and no answer is shown.
    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false, UseCookies = false })
    {
        MaxResponseContentBufferSize = 1024,
        DefaultRequestHeaders = { ConnectionClose = true },
    };

    private string[] OwnNames => [.. node.Acme.NamesOr(node.HostName).Append(node.HostName).Where(name => name[0] != '*').Distinct()];

    /// <summary>Returns what each proxy answers to a probe, or null if the token is that of a real challenge.</summary>
    public string? AnswerTo(string token) => token.StartsWith(ProbePrefix, StringComparison.Ordinal) ? _seal.ProofOf(token) : null;

    /// <summary>Returns the addresses of the proxies' own names.</summary>
    public async Task<IReadOnlySet<IPAddress>> FindOwnAsync(CancellationToken stop) =>
        (await Task.WhenAll(OwnNames.Select(name => ResolveAsync(name, stop)))).SelectMany(found => found.Addresses).ToHashSet();

    /// <summary>Returns why a name does not lead to this cluster, or null if it does.</summary>
    /// <param name="own">From <see cref="FindOwnAsync"/>.</param>
    public async Task<string?> FindProblemAsync(string name, IReadOnlySet<IPAddress> own, CancellationToken stop)
    {
        var (addresses, problem) = await ResolveAsync(name, stop);
        foreach (var address in addresses.Where(address => !own.Contains(address)))
        {
            if (node.Acme.Challenge != AcmeOptions.ByHttp)
            {
                return $"it leads to {address}, which is no address of {OwnNames[0]}";
            }

            if (!await AnswersAsync(name, address, stop))
            {
                return $"it leads to {address}, which is no address of {OwnNames[0]}, and no proxy answers there at port {ChallengePort}";
            }
        }

        return problem;
    }

    public void Dispose() => _http.Dispose();

    // With the dot, the resolver does not try the machine's search domains, which the CA does not know.
    private static async Task<(IPAddress[] Addresses, string? Problem)> ResolveAsync(string name, CancellationToken stop)
    {
        const string NoAddress = "it has no address in the DNS";
        try
        {
            var addresses = await Dns.GetHostAddressesAsync($"{name.TrimEnd('.')}.", stop).WaitAsync(Timeout, stop);
            return (addresses, addresses.Length == 0 ? NoAddress : null);
        }
        catch (SocketException exception) when (exception.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData)
        {
            return ([], NoAddress);
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException)
        {
            return ([], "the DNS gives no answer for it");
        }
    }

    private async Task<bool> AnswersAsync(string name, IPAddress address, CancellationToken stop)
    {
        var token = ProbePrefix + RandomNumberGenerator.GetHexString(32, lowercase: true);
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{new IPEndPoint(address, ChallengePort)}/.well-known/acme-challenge/{token}");
        request.Headers.Host = name;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(Timeout);
        try
        {
            using var answer = await _http.SendAsync(request, limit.Token);
            return Encoding.ASCII.GetString(await answer.Content.ReadAsByteArrayAsync(limit.Token)) == AnswerTo(token);
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            return false;
        }
    }
}
