using System.Diagnostics;
using System.Net.Http.Json;
using MailProxy.Http;

namespace MailProxy.Operations.Proxies;

/// <summary>Asks a scheduler for the names of the proxies that exist. A list that may be incomplete is an <see cref="OperationException"/>.</summary>
internal static class SchedulerList
{
    // Where Kubernetes gives a pod its token, its namespace, and the CA of the API server.
    private const string Account = "/var/run/secrets/kubernetes.io/serviceaccount";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public static async Task<HashSet<string>> ReadAsync(PruneProxiesRequest request, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(Timeout);
        try
        {
            return [.. request.Pods is { } selector ? await ListPodsAsync(selector, limit.Token) : await RunAsync(request.List!, limit.Token)];
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw NoList($"no answer within {Timeout.TotalSeconds:0} s");
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or JsonException or UnauthorizedAccessException)
        {
            throw NoList((exception.InnerException ?? exception).Message);
        }
    }

    private static OperationException NoList(string why) => new($"There is no list of the living proxies, so nobody was forgotten: {why}");

    // Without a resourceVersion the list is the newest, and without a limit it is whole. It has terminating pods too.
    private static async Task<IEnumerable<string>> ListPodsAsync(string selector, CancellationToken stop)
    {
        var host = Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST");
        if (host is null || !int.TryParse(Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_PORT"), out var port))
        {
            throw NoList("--pods works only in a pod of Kubernetes.");
        }

        var space = Uri.EscapeDataString(SecretFile.Text($"{Account}/namespace"));
        var url = new UriBuilder("https", host, port, $"/api/v1/namespaces/{space}/pods", $"?labelSelector={Uri.EscapeDataString(selector)}").Uri;
        using var handler = new SocketsHttpHandler { UseProxy = false, SslOptions = ClientTls.Options(PemFiles.LoadCertificates($"{Account}/ca.crt"), null) };
        using var http = new HttpClient(handler);
        http.DefaultRequestHeaders.Authorization = new("Bearer", SecretFile.Text($"{Account}/token"));
        var pods = await http.GetFromJsonAsync<PodList>(url, OperationJson.Line, stop);
        return pods is { Kind: "PodList", Items: { } items } ? items.Select(pod => pod.Metadata.Name) : throw NoList($"{url.Authority} sent no pods.");
    }

    private static async Task<IEnumerable<string>> RunAsync(string command, CancellationToken stop)
    {
        using var shell = Process.Start(new ProcessStartInfo("/bin/sh", ["-ec", command]) { RedirectStandardOutput = true })!;
        await using var ending = stop.Register(() => shell.Kill(entireProcessTree: true));
        var output = await shell.StandardOutput.ReadToEndAsync(stop);
        await shell.WaitForExitAsync(stop);
        return shell.ExitCode == 0
            ? output.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
            : throw NoList($"the command ended with {shell.ExitCode}.");
    }

    private sealed record PodList(string? Kind, IReadOnlyList<Pod>? Items);

    private sealed record Pod(PodMetadata Metadata);

    private sealed record PodMetadata(string Name);
}
