using System.Text.Json;
using MailProxy.Moves;
using MailProxy.Operations.Admin;
using MailProxy.Operations.Cluster;
using MailProxy.Operations.Diagnostics;
using MailProxy.Proxy.Login.Route;
using MailProxy.Routing.Rules;
using MailProxy.Runtime;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Diagnostics;

/// <summary>Tests the first line of <c>mailproxy user why</c>, with made-up answers from proxies.</summary>
public sealed class DiagnosisTests
{
    private const string User = "alice@example.org";
    private const string Home = "192.0.2.1:50552";

    private static readonly DateTimeOffset Now = new(2026, 12, 23, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Too_many_wrong_passwords_names_the_program_that_sends_them()
    {
        var diagnosis = Diagnose(Node(
            [Refused("throttled", 1, "Thunderbird 128.5"), Refused("bad_credentials", 5, "Old phone 4.4"), Refused("throttled", 6, "Old phone 4.4")],
            [HeldBack("too many wrong passwords for this user from this address")]));
        Assert.Equal(WhyCause.Throttled, diagnosis.Cause);
        Assert.Equal(
            "Too many wrong passwords: Old phone 4.4 at 192.0.2.1 sends a wrong one, the last time 5 s ago, so proxy-1 refuses all logins of alice@example.org from "
            + "192.0.2.1, even with the right password. First correct the password in that program, then let the user in: "
            + "mailproxy user unblock alice@example.org --config F", diagnosis.Sentence);
    }

    [Fact]
    public void An_address_that_is_blocked_for_guesses_at_others_is_unblocked_too() => Assert.EndsWith(
        "To let the user in: mailproxy user unblock alice@example.org --client 192.0.2.1 --config F",
        Diagnose(Node(
            [Refused("throttled", 1, "Thunderbird 128.5")],
            [HeldBack("too many wrong passwords from this address") with { Code = AdminCodes.AddressBlocked }])).Sentence,
        StringComparison.Ordinal);

    [Fact]
    public void When_the_limit_is_over_the_wrong_password_is_the_cause()
    {
        var diagnosis = Diagnose(Node([Refused("throttled", 1, "Thunderbird 128.5"), Refused("bad_credentials", 5, "Old phone 4.4")]));
        Assert.Equal(
            (WhyCause.WrongPassword, "Wrong password: the last refused login was 5 s ago by imaps from 192.0.2.1:50552 (Old phone 4.4)."),
            (diagnosis.Cause, diagnosis.Sentence));
    }

    [Fact]
    public void A_later_login_settles_what_was_refused()
    {
        var settled = Refused("bad_credentials", 60, "Thunderbird 128.5") with { LoggedIn = Now.AddSeconds(-20) };
        var diagnosis = Diagnose(Node([settled], [HeldBack("wrong passwords came before") with { Last = settled.Last }]));
        Assert.Equal(
            (WhyCause.None, "Nothing keeps alice@example.org from logging in: the last login was 20 s ago, after the last refused one."),
            (diagnosis.Cause, diagnosis.Sentence));

        // Meanwhile an old phone keeps sending the wrong password.
        Assert.Contains("(Old phone 4.4)", Diagnose(Node([settled, Refused("bad_credentials", 90, "Old phone 4.4")])).Sentence, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("192.0.2.1:50600", "imap", 30, true)]
    [InlineData("192.0.2.1:50600", "imap", 90, false)]
    [InlineData("192.0.2.1:50600", "submission", 30, false)]
    [InlineData("198.51.100.1:50600", "imaps", 30, false)]
    public void A_session_at_another_proxy_settles_it_too(string client, string protocol, int age, bool isSettled)
    {
        var other = Node([]) with { Node = "proxy-2", Sessions = 1, Open = [new AdminLogin(Now.AddSeconds(-age), protocol, client)] };
        Assert.Equal(isSettled ? WhyCause.None : WhyCause.WrongPassword, Diagnose(Node([Refused("bad_credentials", 60, "Thunderbird 128.5")]), other).Cause);
    }

    [Theory]
    [InlineData(null, "Whether its command still runs, and how to go on if it doesn't: mailproxy user move alice@example.org --status --config F")]
    [InlineData(true, "its command runs. How far it is: mailproxy user move alice@example.org --status --config F")]
    [InlineData(false, "its command has ended before it was done")]
    public void A_move_without_its_command_is_told_from_one_that_goes_on(bool? isDriven, string expected)
    {
        var held = Node([]) with { Route = Route(RouteOutcome.Held, "held", move: "id") };
        var record = new MoveRecord("id", User, "store-1", "store-2", MoveStep.Freezing, Now, "root@mail");
        var diagnosis = Diagnosis.Of(User, [held], isDriven is { } driven ? new MoveListing(record, driven) : null, Now, " --config F");
        Assert.StartsWith($"A move holds {User}, so logins wait", diagnosis.Sentence, StringComparison.Ordinal);
        Assert.Contains(expected, diagnosis.Sentence, StringComparison.Ordinal);
        if (isDriven == false)
        {
            Assert.Contains($"mailproxy user move {User} --config F --resume", diagnosis.Sentence, StringComparison.Ordinal);
            Assert.Contains($"mailproxy user move {User} --config F --abort", diagnosis.Sentence, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_hold_by_an_operator_is_no_move()
    {
        var diagnosis = Diagnosis.Of(User, [Node([]) with { Route = Route(RouteOutcome.Held, "held") }], null, Now, " --config F");
        Assert.Equal($"{User} is on hold, so logins wait. To end the hold: mailproxy user release {User} --config F", diagnosis.Sentence);
    }

    [Fact]
    public void A_user_who_waits_for_a_server_is_not_to_be_released()
    {
        var held = Node([]) with { Route = Route(RouteOutcome.Held, "held", place: 7) };

        Assert.EndsWith("See: mailproxy status --config F", Diagnose(held).Sentence, StringComparison.Ordinal);
        Assert.Equal(
            $"Logins of {User} wait, because mail-1 of mail waits. Run: COMMAND --config F",
            Diagnosis.Of(User, [held], null, Now, " --config F", new("mail", "mail-1", "waits. Run: COMMAND")).Sentence);
    }

    [Fact]
    public void What_the_proxy_finds_comes_before_what_consul_says()
    {
        var node = Node([]) with
        {
            Route = Route(RouteOutcome.StoreOffline, "offline (check service:store-3 critical: TTL expired)"),
            Store = [new AdminStoreAddress("192.0.2.3:993", "connection refused", null, IsOut: true)],
        };
        Assert.Equal(
            "The store of alice@example.org, store-3 at 192.0.2.3:993, does not answer proxy-1: connection refused. "
            + "Consul has it as offline (check service:store-3 critical: TTL expired).", Diagnose(node).Sentence);
    }

    private static Diagnosis Diagnose(params AdminUser[] nodes) => Diagnosis.Of(User, nodes, null, Now, " --config F");

    private static AdminUser Node(IReadOnlyList<AdminRefused> refused, IReadOnlyList<AdminHeldBack>? heldBack = null) =>
        new("proxy-1", User, new AdminAccount("active", "", []), heldBack ?? [], null, [], 0, refused);

    private static AdminRefused Refused(string reason, int secondsAgo, string program) =>
        new(Now.AddSeconds(-secondsAgo), Now.AddSeconds(-secondsAgo), 1, "imaps", Home, User, reason, "", program, "id");

    private static AdminHeldBack HeldBack(string reason) => new(User, "192.0.2.1", Now.AddMinutes(-5), Now.AddSeconds(-1), 0, reason);

    private static JsonElement Route(RouteOutcome outcome, string state, string? move = null, int? place = null) => JsonSerializer.SerializeToElement(
        new RouteReport(User, "imap", "store-3", [], outcome, "home in the directory", "store-3", state, null, null, null, [], "it cannot be served") { Move = move, Place = place },
        OperationJson.Routes);
}
