using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using MailProxy.Testing;
using MailProxy.Transport.Portable;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>An additional proxy for a dev cluster. It runs as a separate process, with a configuration that the test can change.</summary>
internal sealed class SecondProxy(DevClusterFixture cluster, string name, MailProxyProcess process, string file, int port) : IAsyncDisposable
{
    public MailProxyProcess Process => process;

    /// <summary>The path of the configuration file.</summary>
    public string File => file;

    /// <summary>The IMAP port on 127.0.0.1, without implicit TLS.</summary>
    public int Port => port;

    /// <summary>Starts the proxy, and waits until it is ready.</summary>
    public static Task<SecondProxy> StartAsync(DevClusterFixture cluster, TempDirectory folder, string name, params string[] overrides) =>
        StartWithinAsync([], cluster, folder, name, overrides);

    /// <param name="wrapper">A command that execs the proxy.</param>
    public static async Task<SecondProxy> StartWithinAsync(
        string[] wrapper, DevClusterFixture cluster, TempDirectory folder, string name, params string[] overrides)
    {
        var configuration = JsonNode.Parse(await System.IO.File.ReadAllTextAsync(Path.Combine(cluster.Data, "proxy.json")))!;
        configuration["Node"]!["Name"] = name;

        // Reserve the port, because a drained proxy stops listening, and another process could then take the port.
        var port = HeldPort.Take();
        configuration["Listeners"] = JsonSerializer.SerializeToNode(new[] { new { Protocol = "imap", Address = "127.0.0.1", Port = port, Tls = "starttls" } });
        configuration["Admin"]![nameof(Port)] = 0;
        configuration["Http"] = new JsonObject();
        var file = folder.File($"{name}.json");
        await System.IO.File.WriteAllTextAsync(file, configuration.ToJsonString());
        var process = MailProxyProcess.StartWithin(wrapper, ["proxy", "--config", file, .. overrides.SelectMany(setting => new[] { "--set", setting })]);
        try
        {
            await process.SeeAsync("serves imap");
            return new SecondProxy(cluster, name, process, file, port);
        }
        catch
        {
            await process.DisposeAsync();
            throw;
        }
    }

    /// <summary>Changes the configuration as an editor does, by renaming a new file over the old one.</summary>
    public async Task ChangeAsync(Action<JsonObject> change)
    {
        var configuration = JsonNode.Parse(await System.IO.File.ReadAllTextAsync(file))!.AsObject();
        change(configuration);
        await WriteAsync(configuration.ToJsonString());
    }

    /// <summary>Replaces the configuration with any text.</summary>
    public async Task WriteAsync(string text)
    {
        await System.IO.File.WriteAllTextAsync(file + ".new", text);
        System.IO.File.Move(file + ".new", file, overwrite: true);
    }

    /// <summary>Returns a client that has read the greeting.</summary>
    public async Task<DialogueClient> ConnectAsync(int? at = null)
    {
        var client = new DialogueClient(await new PortableTransport().ConnectAsync(new IPEndPoint(IPAddress.Loopback, at ?? port)));
        await client.ExpectAsync("\\* OK *");
        return client;
    }

    /// <summary>Returns a logged-in client. The answer to a NOOP proves that the proxy already passes data through to the store.</summary>
    public async Task<DialogueClient> LogInAsync(string user)
    {
        var client = await ConnectAsync();
        await client.SendLineAsync($"a LOGIN {user} secret");
        await client.ExpectUntilAsync("a OK *");
        await client.SendLineAsync("b NOOP");
        await client.ExpectUntilAsync("b OK *");
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        await process.DisposeAsync();
        await cluster.ForgetProxyAsync(name);
    }
}
