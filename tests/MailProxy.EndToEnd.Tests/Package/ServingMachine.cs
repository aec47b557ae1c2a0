using System.Net;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Testing;
using MailProxy.Transport.Portable;
using MailProxy.Transport.Tls;

namespace MailProxy.EndToEnd.Tests.Package;

/// <summary>
/// A machine on which MailProxy's package is installed, and set up by <c>mailproxy init</c>. It has a proxy in front of MailProxy's own store, and the user
/// alice@example.org with the password <c>secret</c>. It shares the network of the tests, so free ports replace the standard ports.
/// </summary>
internal sealed class ServingMachine(Machine machine) : IAsyncDisposable
{
    private readonly Dictionary<int, int> _ports =
        new[] { 25, 110, 143, 465, 587, 993, 995, 8083, 10024, 10993, 10995 }.ToDictionary(standard => standard, _ => HeldPort.Take());

    public Machine Machine => machine;

    public TlsClientSettings Tls { get; private set; } = null!;

    public static async Task<ServingMachine> StartAsync()
    {
        var serving = new ServingMachine(await Machine.StartAsync());
        try
        {
            await serving.SetUpAsync();
            return serving;
        }
        catch
        {
            await serving.DisposeAsync();
            throw;
        }
    }

    public int Port(int standard) => _ports[standard];

    public Task<string> RunAsync(string commands) => machine.RunAsync(commands);

    public async Task<DialogueClient> ConnectAsync(int standard) =>
        new(await new PortableTransport().ConnectAsync(new IPEndPoint(IPAddress.Loopback, Port(standard))));

    /// <summary>Returns an IMAP session of alice.</summary>
    public async Task<DialogueClient> LogInAsync()
    {
        var client = await ConnectAsync(993);
        await client.BecomeEncryptedAsync(Tls);
        await client.SendLineAsync("a LOGIN alice@example.org secret");
        await client.ExpectUntilAsync("a OK *");
        return client;
    }

    public ValueTask DisposeAsync() => machine.DisposeAsync();

    private async Task SetUpAsync()
    {
        // The "@" marks a replaced port, so that it is not replaced again.
        var replacements = string.Concat(_ports.Select(port => $"s/: {port.Key}([, ])/: @{port.Value}\\1/g; "));
        await RunAsync($$"""
            dpkg --install /mnt/mailproxy.deb
            mailproxy init --host-name localhost --store reference --store-address localhost --users file --certificate self-signed
            sed -Ei '{{replacements}}s/: @/: /g' /etc/mailproxy/{proxy,store}.json
            echo secret | mailproxy user add alice@example.org
            systemctl enable --now mailproxy-store mailproxy-proxy
            """);
        Tls = new TlsClientSettings("localhost", [X509Certificate2.CreateFromPem(await RunAsync("cat /etc/mailproxy/tls.crt"))], null);
    }
}
