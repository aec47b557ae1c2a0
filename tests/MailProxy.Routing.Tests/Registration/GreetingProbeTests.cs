using System.Net;
using System.Net.Sockets;
using MailProxy.Routing.Consul.Registration;
using Xunit;

namespace MailProxy.Routing.Tests.Registration;

public sealed class GreetingProbeTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly TcpListener _server = new(IPAddress.Loopback, 0);

    public GreetingProbeTests() => _server.Start();

    private int Port => ((IPEndPoint)_server.LocalEndpoint).Port;

    public void Dispose() => _server.Dispose();

    [Theory]
    [InlineData("* OK ready\r\n", false, true)]
    [InlineData("", false, false)]
    [InlineData("no TLS at all", true, true)]
    [InlineData("", true, false)]
    public async Task A_server_answers_if_it_sends_something(string greeting, bool isTls, bool answers)
    {
        var serving = ServeAsync(greeting);
        Assert.Equal(answers, await new GreetingProbe([], Patience).AnswersAsync("127.0.0.1", Port, isTls, CancellationToken.None));
        await serving;
    }

    [Fact]
    public async Task A_closed_port_does_not_answer()
    {
        _server.Stop();
        using var held = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        held.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Assert.False(await new GreetingProbe([]).AnswersAsync("127.0.0.1", ((IPEndPoint)held.LocalEndPoint!).Port, isTls: false, CancellationToken.None));
    }

    [Theory]
    [InlineData("0.0.0.0", false)]
    [InlineData("127.0.0.1", false)]
    [InlineData("127.0.0.2", true)]
    public async Task The_own_process_does_not_count(string listening, bool answers)
    {
        var serving = ServeAsync("* OK ready\r\n");
        Assert.Equal(
            answers, await new GreetingProbe([new IPEndPoint(IPAddress.Parse(listening), Port)], Patience).AnswersAsync(
                "127.0.0.1", Port, isTls: false, CancellationToken.None));
        await serving;
    }

    private async Task ServeAsync(string greeting)
    {
        using var client = await _server.AcceptSocketAsync();
        try
        {
            await client.SendAsync(System.Text.Encoding.ASCII.GetBytes(greeting));
            client.Shutdown(SocketShutdown.Send);
            while (await client.ReceiveAsync(new byte[4_096]) > 0)
            {
                // Read everything, because closing with unread octets would reset the connection.
                continue;
            }
        }
        catch (SocketException)
        {
            // The probe may close the connection before it has read the whole greeting.
            return;
        }
    }
}
