using System.Net;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Hosting.Admin;
using MailProxy.Operations;
using MailProxy.Operations.Admin;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Api;

/// <summary>Walks the table "Operators' rights" of docs/security.md.</summary>
public sealed partial class RoleTableTests(DevClusterFixture cluster) : IClassFixture<DevClusterFixture>
{
    private static readonly AdminRole[] Columns = [AdminRole.Reader, AdminRole.Support, AdminRole.Operator];

    [Fact]
    public void Each_operation_is_open_to_the_roles_that_the_manual_names()
    {
        var section = ShippedFile.Read("docs", "security.md").Split("\n### Operators' rights\n")[1].Split("\n#")[0];
        var rows = section.Split('\n').Where(line => line.StartsWith("| ", StringComparison.Ordinal)).Skip(1)
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries)[1..^1]).ToList();
        var named = rows.SelectMany(row => Code().Matches(row[0]), (row, command) => (command.Groups[1].Value, row)).ToDictionary();
        Assert.Empty(named.Keys.Except(OperationTable.All.Select(operation => operation.Command)));
        foreach (var operation in OperationTable.All)
        {
            var row = named.GetValueOrDefault(operation.Command) ?? (operation.Effect == Effect.Looks ? rows[0] : rows[^1]);
            var request = (Request)Activator.CreateInstance(operation.RequestType)!;
            var allowed = Columns.Select(role => NodeOperations.Refusal(request, role) is null ? "yes" : "no");

            Assert.True(request.OnlyLooks || allowed.SequenceEqual(row[1..]), $"{operation.Command}: {string.Join(", ", allowed)}");
        }
    }

    [Fact]
    public async Task A_token_for_support_locks_and_searches_but_moves_and_erases_nobody()
    {
        using var folder = new TempDirectory();
        var (port, user) = (HeldPort.Take(), cluster.TakeUser());
        await using var proxy = await SecondProxy.StartAsync(cluster, folder, "desk");
        await proxy.ChangeAsync(config => (config["Admin"]!["Port"], config["Admin"]!["OperatorsFile"]) = (port, folder.File("operators")));
        await proxy.Process.KillAsync();
        var added = await InProcess.RunAsync("operators", "add", "desk", "--support", "--config", proxy.File);
        Assert.True(added.Exit == 0, added.Output);
        await File.WriteAllTextAsync(folder.File("desk.token"), added.StandardOutput);
        await using var node = MailProxyProcess.Start("proxy", "--config", proxy.File);
        await node.SeeAsync("serves imap");
        async Task<string> RunAsync(int exit, params string[] words)
        {
            await using var command = MailProxyProcess.Start([.. words, "--api", $"http://127.0.0.1:{port}", "--api-token-file", folder.File("desk.token")]);
            Assert.True(await command.ExitAsync() == exit, $"{string.Join(' ', words)}: {command.Output}");
            return command.Output;
        }

        await RunAsync(0, "user", "lock", user);
        await RunAsync(0, "user", "unlock", user);
        await RunAsync(0, "user", "unblock", user);
        await RunAsync(0, "sessions", "kick", user);
        Assert.Contains("desk (own token)", await RunAsync(0, "audit"), StringComparison.Ordinal);
        foreach (var words in new string[][] { ["user", "move", user, "store-2"], ["user", "purge", user, "--from", "store-2"], ["stores", "offline", "store-1"] })
        {
            Assert.Contains("this token is for support", await RunAsync(1, words), StringComparison.Ordinal);
        }

        using var http = new HttpClient { BaseAddress = new($"http://127.0.0.1:{port}"), DefaultRequestHeaders = { Authorization = new("Bearer", added.StandardOutput) } };
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync($"/api/v1/mail?to={user}")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await http.PostAsync($"/v1/sessions/kick?user={user}", null)).StatusCode);
        foreach (var path in new[] { $"/api/v1/users/{user}/move?store=store-2", "/api/v1/stores/store-1/offline", "/v1/drain", "/v1/reload", "/v1/flush" })
        {
            Assert.Equal((path, HttpStatusCode.Forbidden), (path, (await http.PostAsync(path, null)).StatusCode));
        }
    }

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Code();
}
