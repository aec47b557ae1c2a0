using MailProxy.Directory;
using MailProxy.Operations.Diagnostics;
using MailProxy.Proxy.Failures;
using MailProxy.Proxy.Login.Authenticate;

namespace MailProxy.Operations.Tests;

/// <summary>Tests why a login is said to be refused.</summary>
public sealed class RefusalTests
{
    private static readonly DateTimeOffset Now = new(2027, 3, 1, 3, 0, 0, TimeSpan.Zero);
    private static readonly AdminUser Alice = new("proxy-1", "alice", new("active", "", []), [], null, [], 0, []);

    [Theory]
    [InlineData("bad_credentials", "not_allowed", "other words", nameof(WhyCause.Refused))]
    [InlineData("bad_credentials", "other", "not allowed", nameof(WhyCause.WrongPassword))]
    [InlineData("bad_credentials", "of_a_newer_version", "not allowed", nameof(WhyCause.WrongPassword))]
    [InlineData("store_tls_failed", "store_certificate", "other words", nameof(WhyCause.StoreCertificate))]
    [InlineData("store_tls_failed", "other", "certificates.example.org: STARTTLS: NO", nameof(WhyCause.StoreDown))]
    [InlineData("credentials_expired", "other", "", nameof(WhyCause.Expired))]
    [InlineData("throttled", "other", "", nameof(WhyCause.WrongPassword))]
    [InlineData("too_many_sessions", "other", "", nameof(WhyCause.Refused))]
    [InlineData("too_many_logins", "other", "", nameof(WhyCause.Refused))]
    [InlineData("store_refused_login", "other", "", nameof(WhyCause.Refused))]
    [InlineData("client_tls_failed", "other", "", nameof(WhyCause.ClientTls))]
    [InlineData("tls_required", "other", "", nameof(WhyCause.ClientTls))]
    [InlineData("user_disabled", "other", "", nameof(WhyCause.Refused))]
    [InlineData("store_unreachable", "other", "", nameof(WhyCause.StoreDown))]
    [InlineData("store_timeout", "other", "", nameof(WhyCause.StoreDown))]
    [InlineData("directory_unavailable", "other", "", nameof(WhyCause.DirectoryAway))]
    [InlineData("user_held", "other", "", nameof(WhyCause.Held))]
    [InlineData("no_route", "other", "", nameof(WhyCause.NoRoute))]
    public void A_refusal_has_its_cause(string reason, string code, string detail, string cause)
    {
        var login = new AdminRefused(Now, Now, 1, "imap", "192.0.2.1:5", "alice", reason, detail, null, "s") { Code = code };
        Assert.Contains(reason, Enum.GetValues<ProxyFailure>().Select(failure => FailureTable.Of(failure).Metric));
        Assert.Equal(cause, Diagnose(Alice with { Refused = [login] }).Cause.ToString());
        Assert.Equal(WhyCause.None, Diagnose(Alice with { Refused = [login with { LoggedIn = Now.AddSeconds(1) }] }).Cause);
    }

    [Theory, InlineData("user_disabled"), InlineData("store_temporary_failure")]
    public void A_stores_refusal_of_the_account_is_not_said_to_be_over(string reason)
    {
        var login = new AdminRefused(Now, Now, 1, "imap", "192.0.2.1:5", "alice", reason, "Unpaid", null, "s") { Code = "refused_by_store" };
        Assert.Equal("The store has refused the account (Unpaid)", RefusalReason.Of(login).Text);
    }

    [Theory]
    [InlineData("address_blocked", "other words", " --client 192.0.2.1")]
    [InlineData("other", "too many wrong passwords from this address", "")]
    public void The_command_names_the_address_if_that_is_blocked(string code, string reason, string option)
    {
        var diagnosis = Diagnose(Alice with { HeldBack = [new("alice", "192.0.2.1", Now, Now, 0, reason) { Code = code }] });
        Assert.Equal($"To let the user in: mailproxy user unblock alice{option}", diagnosis.Advice);
    }

    [Theory]
    [InlineData("store_certificate", "other words", nameof(WhyCause.StoreCertificate))]
    [InlineData("other", "certificates.example.org is unknown", nameof(WhyCause.StoreDown))]
    public void A_failed_probe_has_its_cause(string code, string problem, string cause) =>
        Assert.Equal(cause, Diagnose(Alice with { Store = [new("store:993", problem, null, false) { Code = code }] }).Cause.ToString());

    [Theory]
    [InlineData(AuthenticationOutcome.NotAuthorized, FailureCause.NotAllowed)]
    [InlineData(AuthenticationOutcome.WrongPassword, FailureCause.Other)]
    [InlineData(AuthenticationOutcome.NoSuchUser, FailureCause.UnknownUser)]
    public void The_proxy_keeps_a_cause_that_the_client_is_not_told(AuthenticationOutcome outcome, FailureCause cause)
    {
        var report = DirectoryVerdict.FailureOf(new(outcome))!;
        Assert.Equal((ProxyFailure.BadCredentials, cause), (report.Failure, report.Cause));
    }

    [Fact]
    public void The_explanation_has_no_command_and_keeps_a_name_that_looks_like_an_option() => Assert.Equal(
        "a@xn--bcher-kva.example was locked by ann.", Diagnose(Alice with { Name = "a@xn--bcher-kva.example", Locked = "by ann" }).Explanation);

    [Fact]
    public void The_line_of_the_account_names_a_lock()
    {
        Assert.StartsWith("account    alice: active\n", WhyText.Of([Alice]), StringComparison.Ordinal);
        var ofLocked = WhyText.Of([Alice with { Locked = "by ann" }]);
        Assert.StartsWith("account    alice: active; locked by an operator\n", ofLocked, StringComparison.Ordinal);
    }

    private static Diagnosis Diagnose(AdminUser user) => Diagnosis.Of(user.Name, [user], null, Now, "");
}
