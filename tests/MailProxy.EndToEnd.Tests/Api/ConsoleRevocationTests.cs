using System.Net;
using System.Security.Claims;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Hosting.Admin;
using MailProxy.Operations;
using MailProxy.Operations.Admin;
using MailProxy.Operations.Locks;
using MailProxy.Testing;
using MailProxy.WebConsole.Api;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Api;

/// <summary>What a console page can still do after its sign-in has ended.</summary>
public sealed class ConsoleRevocationTests
{
    private const string Token = "operators-token-1234";

    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);

    [Fact]
    public async Task A_sign_out_refuses_the_next_action_of_an_open_page_at_once_and_ends_a_running_one()
    {
        var token = AdminToken.Of(Token);
        var signIn = new ConsoleSignIn(() => token, () => null, _time);
        ClaimsPrincipal? page = null;
        void OpenPage(HttpContext context) => page = context.User;
        var extension = new AdminExtension(
            () => null, IsOpen: false, signIn, _ => { }, routes => routes.MapGet("/console", OpenPage), _ => Task.CompletedTask);
        await using var server = new AdminServer(new(IPAddress.Loopback, 0), () => token, null, _ => { }, NullLoggerFactory.Instance, extension);
        await server.StartAsync(CancellationToken.None);
        using var browser = NewBrowser(server.EndPoint.Port);
        await SignInAsync(browser);
        await browser.GetAsync("/console");
        var begun = 0;
        var operations = new ConsoleOperations(
            (_, _, hangUp) =>
            {
                begun++;
                return new TaskCompletionSource<Answer>().Task.WaitAsync(hangUp);
            },
            signIn);
        var running = operations.RunAsync(new LocksRequest(), page!, _ => { }, CancellationToken.None);

        await browser.GetAsync("/console/sign-out");

        await Assert.ThrowsAsync<OperationException>(() => operations.RunAsync(new LocksRequest(), page!, _ => { }, CancellationToken.None));
        Assert.Equal(1, begun);
        _time.Advance(AccessWatch.Interval);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task Pages_share_an_answer_only_with_pages_of_the_same_role()
    {
        var shared = new SharedAnswers(_time);
        Task<Answer> AskAsync(AdminRole role) => shared.GetAsync(new LocksRequest(), role, () => Task.FromResult<Answer>(new LocksAnswer([], [])));

        Assert.Same(await AskAsync(AdminRole.Operator), await AskAsync(AdminRole.Operator));
        Assert.NotSame(await AskAsync(AdminRole.Operator), await AskAsync(AdminRole.Reader));
    }

    [Fact]
    public async Task A_restarted_node_knows_who_has_signed_out_and_who_has_not()
    {
        using var folder = new TempDirectory();
        var port = HeldPort.Take();
        await File.WriteAllTextAsync(folder.File("admin.token"), Token);
        var file = await SmallProxy.ConfigureAsync(folder, "auto", 143);
        using var ann = NewBrowser(port);
        using var bob = NewBrowser(port);
        using var thief = NewBrowser(port);
        await using (await SmallProxy.StartWithAsync(file, $"Admin:Port={port}", "Admin:TokenFile=admin.token"))
        {
            thief.DefaultRequestHeaders.Add("Cookie", await SignInAsync(ann));
            await SignInAsync(bob);
            Assert.Equal(HttpStatusCode.OK, (await thief.GetAsync("/console/locks")).StatusCode);
            await ann.GetAsync("/console/sign-out");
        }

        await using var restarted = await SmallProxy.StartWithAsync(file, $"Admin:Port={port}", "Admin:TokenFile=admin.token");

        Assert.Equal(HttpStatusCode.Redirect, (await thief.GetAsync("/console/locks")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await bob.GetAsync("/console/locks")).StatusCode);
    }

    private static HttpClient NewBrowser(int port) =>
        new(new HttpClientHandler { AllowAutoRedirect = false, UseProxy = false }) { BaseAddress = new Uri($"http://127.0.0.1:{port}") };

    private static async Task<string> SignInAsync(HttpClient browser)
    {
        using var answer = await browser.PostAsync("/console/sign-in/form", new FormUrlEncodedContent([new("token", Token)]));
        return answer.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
    }
}
