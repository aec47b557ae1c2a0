using MailProxy.MoveApi;
using MailProxy.Store.Access;
using MailProxy.Store.ManageSieve;
using MailProxy.Store.Sieve;
using MailProxy.Store.Tests.Engine;
using MailProxy.Store.Tests.Moves;
using MailProxy.Store.Tests.Serving;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Sieve;

public sealed class ManageSieveTests
{
    private const string Offers = """
        S: "IMPLEMENTATION" "MailProxy"
        S: "SIEVE" "body comparator-i;ascii-numeric copy date envelope fileinto imap4flags mailbox relational subaddress variables"
        S: "MAXREDIRECTS" "0"

        """;

    private const string Ready = "S: \"VERSION\" \"1.0\"\nS: OK\n";
    private const string Greeting = Offers + "S: \"SASL\" \"EXTERNAL\"\n" + Ready;
    private const string AsAlice = "C: AUTHENTICATE \"EXTERNAL\" \"YWxpY2VAZXhhbXBsZS5vcmc=\"\n";

    [Fact]
    public async Task A_user_manages_scripts_and_the_active_one_runs()
    {
        await using var store = await OpenAsync();
        await using var dialogue = await LoggedInAsync(store);
        await dialogue.PlayAsync("""
            C: HAVESPACE "a" 65537
            S: NO (QUOTA/MAXSIZE) *
            C: HAVESPACE "a" 65536
            S: OK
            C: PUTSCRIPT "a" {11+}
            C: keep;
            C: oops
            S: NO "line 2: ';' is missing."
            C: CHECKSCRIPT "redirect \"a@example.net\";"
            S: NO "line 1: this server sends no mail, so redirect and vacation are not available."
            C: PUTSCRIPT "" "keep;"
            S: NO "A name *
            C: PUTSCRIPT "a" "# ÿ"
            S: NO "Names and scripts must be UTF-8."
            C: PUTSCRIPT "a" "require \"fileinto\"; fileinto \"Junk\";"
            C: putscript "b" "keep;"
            C: SETACTIVE "c"
            C: SETACTIVE "a"
            S: OK
            S: OK
            S: NO (NONEXISTENT) *
            S: OK
            C: RENAMESCRIPT "a" "b"
            S: NO (ALREADYEXISTS) *
            C: RENAMESCRIPT "a" "c"
            S: OK
            C: DELETESCRIPT "c"
            S: NO (ACTIVE) *
            C: LISTSCRIPTS
            S: "b"
            S: "c" ACTIVE
            S: OK
            C: GETSCRIPT "b"
            S: {5}
            S: keep;
            S: OK
            C: NOOP "x"
            S: OK (TAG "x") *
            """);
        await store.FilterAsync();
        await dialogue.PlayAsync("C: SETACTIVE \"\"\nS: OK\nC: DELETESCRIPT \"c\"\nS: OK\nC: GETSCRIPT \"c\"\nS: NO (NONEXISTENT) *\nC: LOGOUT\nS: OK *\nEND");
        await store.FilterAsync();

        Assert.Equal("INBOX, Junk", await store.PlacesAsync());
    }

    [Fact]
    public async Task Number_and_size_of_scripts_have_limits()
    {
        await using var store = await OpenAsync();
        await using var dialogue = await LoggedInAsync(store);
        await dialogue.PlayAsync(string.Concat(Enumerable.Range(0, 16).Select(number => $"C: PUTSCRIPT \"{number}\" \"keep;\"\nS: OK\n")));
        await dialogue.PlayAsync("C: PUTSCRIPT \"16\" \"keep;\"\nS: NO (QUOTA/MAXSCRIPTS) *");
        foreach ((var size, var response) in new[] { (SieveScript.MaxOctets, "OK"), (3 * SieveScript.MaxOctets, "NO (QUOTA/MAXSIZE) *") })
        {
            await dialogue.PlayAsync($"C: PUTSCRIPT \"0\" {{{size}+}}\nC: {new string('#', size)}\nS: {response}");
        }

        await dialogue.PlayAsync("C: PUTSCRIPT \"0\" {999999+}\nS: BYE (QUOTA/MAXSIZE) *\nEND");
    }

    [Fact]
    public async Task A_login_needs_starttls_and_a_trusted_certificate()
    {
        await using var store = await OpenAsync();
        await using var dialogue = await Dialogue.InClearAsync(Server(store).ServeAsync, Certificates.Proxy);
        await dialogue.PlayAsync(
            $"{Offers}S: \"SASL\" \"\"\nS: \"STARTTLS\"\n{Ready}{AsAlice}S: NO *\nC: LISTSCRIPTS\nS: NO \"Log in first.\"\nC: STARTTLS\nS: OK *\nTLS\n{Greeting}");
        await dialogue.PlayAsync("""
            C: AUTHENTICATE "external"
            S: ""
            C: "*"
            S: NO *
            C: AUTHENTICATE "EXTERNAL"
            S: ""
            C: "YWxpY2VAZXhhbXBsZS5vcmc="
            S: OK *
            """);
        await dialogue.PlayAsync($"C: CAPABILITY\n{Offers}S: \"OWNER\" \"{Alice}\"\n{Ready}{AsAlice}S: NO *");

        await using var stranger = await Dialogue.WithTlsAsync(Server(store, "proxy-2").ServeAsync, Certificates.Proxy);
        await stranger.PlayAsync($"{Offers}S: \"SASL\" \"\"\n{Ready}{AsAlice}S: NO *\n{AsAlice}S: NO *\n{AsAlice}S: BYE *\nEND");
    }

    [Fact]
    public async Task A_move_ends_the_session_and_refuses_the_next_login()
    {
        await using var node = await MoveNode.OpenAsync("store-1", new FakeTimeProvider(DateTimeOffset.UtcNow));
        await using var dialogue = await LoggedInAsync(node.Store);
        await node.Client.HoldAsync(Alice, new HoldRequest("m-1", 60), Stop);
        await dialogue.PlayAsync("S: BYE (TRYLATER) *\nEND");

        await using var next = await Dialogue.WithTlsAsync(Server(node.Store).ServeAsync, Certificates.Proxy);
        await next.PlayAsync(Greeting + AsAlice + "S: NO (TRYLATER) *");
        Assert.Equal(0, node.Store.Engine.Sessions.Count(Alice));
    }

    private static ManageSieveServer Server(TestStore store, string trusted = "proxy-1") => new(
        store.Engine, new(new AccessOptions { TrustedClients = { trusted } }), new(Certificates.ServerSettings), NullLogger.Instance, TimeProvider.System);

    private static async Task<Dialogue> LoggedInAsync(TestStore store)
    {
        var dialogue = await Dialogue.WithTlsAsync(Server(store).ServeAsync, Certificates.Proxy);
        await dialogue.PlayAsync(Greeting + AsAlice + "S: OK *");
        return dialogue;
    }
}
