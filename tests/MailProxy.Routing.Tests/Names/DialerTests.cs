using System.Net;
using System.Net.Sockets;
using MailProxy.Runtime;
using Xunit;

namespace MailProxy.Routing.Tests.Names;

public sealed class DialerTests
{
    private readonly List<Connection> _opened = [];

    [Theory]
    [InlineData("opens", 0)]
    [InlineData("refuses opens", 1)]
    [InlineData("silent opens", 1)]
    [InlineData("silent refuses silent opens", 3)]
    [InlineData("late opens", 1)]
    public async Task The_first_address_that_answers_is_used_and_no_other_connection_stays(string addresses, int expected)
    {
        using var connection = await ConnectAsync(addresses, CancellationToken.None);

        Assert.Equal(expected, connection.Number);
        Assert.Equal([connection], _opened.Where(one => !one.IsDisposed));
    }

    [Fact]
    public Task If_all_addresses_fail_the_caller_gets_the_failure() =>
        Assert.ThrowsAsync<SocketException>(() => ConnectAsync("refuses refuses", CancellationToken.None));

    [Fact]
    public async Task The_caller_can_end_the_wait_for_silent_addresses()
    {
        using var stop = new CancellationTokenSource();
        var connecting = ConnectAsync("silent silent", stop.Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => connecting);
    }

    private async Task<Connection> ConnectAsync(string behaviours, CancellationToken stop)
    {
        var each = behaviours.Split(' ');
        IPAddress[] addresses = [.. each.Select((_, number) => new IPAddress([192, 0, 2, (byte)number]))];
        return await Dialer.FirstAsync(addresses, 143, OpenAsync, stop);

        async ValueTask<Connection> OpenAsync(IPEndPoint address, CancellationToken cancel)
        {
            var number = address.Address.GetAddressBytes()[3];
            if (each[number] == "refuses")
            {
                throw new SocketException((int)SocketError.ConnectionRefused);
            }

            if (each[number] != "opens")
            {
                // A late one opens just as it is given up.
                var options = each[number] == "late" ? ConfigureAwaitOptions.SuppressThrowing : ConfigureAwaitOptions.None;
                await new TaskCompletionSource().Task.WaitAsync(cancel).ConfigureAwait(options);
            }

            var connection = new Connection(number);
            _opened.Add(connection);
            return connection;
        }
    }

    private sealed class Connection(int number) : IDisposable
    {
        public int Number => number;

        public bool IsDisposed { get; private set; }

        public void Dispose() => IsDisposed = true;
    }
}
