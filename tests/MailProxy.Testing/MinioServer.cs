using System.Diagnostics;

namespace MailProxy.Testing;

/// <summary>A real MinIO, which speaks S3, with the bucket <c>archive</c>.</summary>
public sealed class MinioServer : IAsyncDisposable
{
    private readonly TempDirectory _folder = new();
    private readonly int _port = HeldPort.Take();
    private WatchedProcess? _process;

    public MinioServer()
    {
        Directory.CreateDirectory(_folder.File("data/archive"));
        File.WriteAllText(CredentialsFile, "archivist\nsecret-of-the-archive\n");
    }

    public static bool IsInstalled => Programs.Has("minio");

    public string Url => $"http://127.0.0.1:{_port}";

    public string CredentialsFile => _folder.File("credentials");

    public int Objects => Directory.GetDirectories(_folder.File("data/archive"), "*.eml", SearchOption.AllDirectories).Length;

    public async Task StartAsync()
    {
        _process = new WatchedProcess(new ProcessStartInfo("minio", ["server", "--quiet", "--address", $"127.0.0.1:{_port}", _folder.File("data")])
        {
            Environment =
            {
                ["HOME"] = _folder.Path, ["MINIO_ROOT_USER"] = "archivist", ["MINIO_ROOT_PASSWORD"] = "secret-of-the-archive", ["MINIO_BROWSER"] = "off",
                ["MINIO_UPDATE"] = "off",
            },
        });
        using var http = new HttpClient();
        await _process.ReadyAsync(() => IsReadyAsync(http));
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            await _process.DisposeAsync();
        }

        _folder.Dispose();
    }

    private async Task<bool> IsReadyAsync(HttpClient http)
    {
        try
        {
            using var answer = await http.GetAsync(new Uri(Url + "/minio/health/cluster"));
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
