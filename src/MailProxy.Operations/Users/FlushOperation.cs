namespace MailProxy.Operations.Users;

/// <summary>
/// <c>mailproxy user flush USER</c>: makes the proxies forget what they have cached about a user from the directory. A new password, or the disabling of the
/// account, then takes effect at once. Open sessions go on.
/// </summary>
internal static class FlushOperation
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    public static async Task<FlushAnswer> FlushAsync(OperationCall call, FlushRequest request)
    {
        // If the operator names proxies, no configuration is needed, so the default file is not read.
        var (cluster, user) = (call.Cluster, request.User);
        var settings = cluster.File.IsNamed || (request.Admin.Count == 0 && File.Exists(cluster.File.Path)) ? cluster.Settings : null;
        if (request.Admin.Count == 0 && settings?.Own.Admin is not null)
        {
            var answers = await cluster.Proxies.AskSomeAsync(null, ProxyRequests.Flush.With(new(user)), call.Stop);
            return new(user, [.. answers.Select(answer => new ForgottenAt(answer.Proxy.Node, answer.Value?.Forgotten, answer.Problem))]);
        }

        Uri[] targets = [.. request.Admin.Concat(settings?.HttpAdmin is { Length: > 0 } own ? [own] : []).Select(UrlOf)];
        if (targets.Length == 0)
        {
            throw new OperationException("Name the proxies by --admin ip:port, or by --config with a configuration that has Admin:Port or Http:Admin.") { IsUsage = true };
        }

        using var client = new HttpClient { Timeout = Patience };
        return new(user, await Task.WhenAll(targets.Select(target => FlushAsync(client, target, user, call.Stop))));
    }

    // A proxy that listens on all addresses (0.0.0.0) is reached at localhost.
    private static Uri UrlOf(string text) => Uri.TryCreate(text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}", UriKind.Absolute, out var uri)
        ? uri.Host is "0.0.0.0" or "[::]" ? new UriBuilder(uri) { Host = "localhost" }.Uri : uri
        : throw new OperationException($"'{text}' is not an address: write ip:port.") { IsUsage = true };

    private static async Task<ForgottenAt> FlushAsync(HttpClient client, Uri target, string user, CancellationToken stop)
    {
        try
        {
            using var response = await client.PostAsync(new Uri(target, $"/directory/forget?user={Uri.EscapeDataString(user)}"), null, stop);
            var text = (await response.Content.ReadAsStringAsync(stop)).Trim();
            return response.IsSuccessStatusCode && int.TryParse(text, CultureInfo.InvariantCulture, out var forgotten)
                ? new(target.Authority, forgotten, null)
                : new(target.Authority, null, $"answered {(int)response.StatusCode} {text}. Is that a proxy's Http:Admin address?");
        }
        catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException)
        {
            return new(target.Authority, null, exception.Message);
        }
    }
}

public sealed record FlushRequest : Request<FlushAnswer>
{
    [Argument("USER", "The canonical name, or an address.")]
    public required string User { get; init; }

    [Option("For proxies without an admin API: a proxy's Http:Admin address, ip:port or URL. Repeat for each proxy.", IsLocal = true)]
    public IReadOnlyList<string> Admin { get; init; } = [];
}

public sealed record FlushAnswer(string User, IReadOnlyList<ForgottenAt> Nodes) : Answer
{
    internal override IReadOnlyList<UnansweredProxy> Silent => ForgottenAt.Unanswered(Nodes);

    internal override string? ToText() => Nodes.Any(node => node.Problem is null)
        ? string.Join('\n', Nodes.Where(node => node.Problem is null).Select(node => $"{node.Node}: {node.Forgotten} cached answers about {User} deleted."))
        : null;
}
