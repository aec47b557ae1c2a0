using MailProxy.Protocols.Guards;
using Xunit;

namespace MailProxy.Protocols.Tests.Guards;

public sealed class Pop3GuardTests
{
    private const string Message = "+OK\r\n-ERR\r\n.\r\n";

    [Theory]
    [InlineData("USER bob"), InlineData("pass x"), InlineData("APOP bob 0"), InlineData("AUTH EXTERNAL"), InlineData("STLS")]
    [InlineData("XCLIENT ADDR=192.0.2.1"), InlineData(" USER bob"), InlineData("NOOP \rUSER bob"), InlineData("")]
    public void A_refusal_comes_in_its_turn_and_the_session_goes_on(string command)
    {
        var store = new Store();

        store.Play(new Pop3Guard(), $"RETR 1\n{command}\r\nQUIT\r\n", new Random(1));

        Assert.Equal("RETR 1\r\nQUIT\r\n", store.Heard);
        Assert.Equal($"{Message}-ERR Unknown command, or not after login.\r\n+OK\r\n", store.Told);
    }

    [Fact]
    public void Any_number_of_commands_may_be_pipelined()
    {
        var store = new Store();

        store.Play(new Pop3Guard(), string.Concat(Enumerable.Repeat("RETR 1\r\n", 500)));

        Assert.Equal(string.Concat(Enumerable.Repeat(Message, 500)), store.Told);
    }

    [Fact]
    public void A_store_never_sees_a_command_about_identity() => ModelStore.Explore(
        () => new Pop3Guard(),
        () => new Store(),
        ["\r\n", "\r\n", "\n", "\r", " ", "\t", "\0", "USER bob\r\n", "xclient ", "AUTH", "NOOP ", "RETR 1\r\n", new string('x', 250)],
        store => Assert.DoesNotContain(store.Verbs, verb => verb is not ("NOOP" or "RETR")));

    private sealed class Store : ModelStore
    {
        protected override bool TryRead()
        {
            var length = Math.Min(Unread.IndexOf('\n', StringComparison.Ordinal) + 1, 255);
            foreach (var line in Consume(length).Split(['\r', '\n', '\0'], StringSplitOptions.RemoveEmptyEntries))
            {
                Verbs.Add(line.Trim().Split(' ')[0].ToUpperInvariant());
                Reply(Verbs[^1] == "RETR" ? Message[..^2] : "+OK");
            }

            return length > 0;
        }
    }
}
