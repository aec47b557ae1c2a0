using MailProxy.Setup;
using MailProxy.Setup.Cluster;
using MailProxy.Setup.Connections;

namespace MailProxy.Commands;

/// <summary>
/// <c>mailproxy check FILE</c>: checks a configuration and the files that it names, and lists all errors at once. The command opens no ports, and contacts
/// servers only with <c>--connect</c>. If the check passes, the node will start, as long as its ports are free. Problems that don't prevent the start are
/// warnings. If root checks a service's configuration, the check runs as the service's user.
/// </summary>
internal static class CheckCommand
{
    public static Command Create()
    {
        var strict = new Option<bool>("--strict") { Description = "Exit with 1 for warnings too." };
        var user = new Option<string?>("--user") { Description = "For root: read the files as this system user. Default for a service's file: its user." };
        var connect = new Option<bool>("--connect") { Description = "Also try each connection and right that the configuration needs." };
        var logins = new Option<string[]>("--login")
        {
            Description = "Like --connect, and log in at this user's store. Repeat as needed. Default: users from the directory's list.",
            HelpName = "USER",
        };
        var arguments = ConfigArguments.OfCheck();
        var command = new Command("check", "Validate a configuration file, list every error at once, and warn of what will fail.")
        {
            strict, user, connect, logins,
        };
        arguments.AddTo(command);
        command.SetAction((parsed, stop) => StartFailure.GuardAsync(() =>
        {
            var users = parsed.GetValue(logins) ?? [];
            var connects = parsed.GetValue(connect) || users.Length > 0;
            var request = new Check(arguments.File(parsed), arguments.Overrides(parsed), parsed.GetValue(strict), connects, users);
            return CheckAsync(request, parsed.GetValue(user), stop);
        }));
        return command;
    }

    private static async Task<int> CheckAsync(Check check, string? user, CancellationToken stop)
    {
        var file = check.File;
        if (ConfigurationLoader.IsClusterFile(ConfigFile.Read(file)) && !check.Connects && check.Overrides.Count == 0)
        {
            var machines = ClusterFile.Read(file).Machines.Count;
            Console.Out.WriteLine($"{file}: a valid cluster file, with {Amount.Of(machines, "machine")}.");
            Tell("Note", ["'mailproxy init cluster' also checks each node's configuration, before it writes anything."]);
            return 0;
        }

        var isStore = ConfigurationLoader.IsOfStore(file);
        if (await CheckAsUserAsync(check.Words(), file, isStore, user, stop) is { } exitCode)
        {
            return exitCode;
        }

        INodeConfig config = isStore
            ? ConfigurationLoader.Load<StoreConfig>(file, check.Overrides, ConfigurationReview.Find)
            : ConfigurationLoader.Load<ProxyConfig>(file, check.Overrides, ConfigurationReview.Find);
        Tell("Warning", config.Warnings);
        if (config is ProxyConfig proxy)
        {
            var postmaster = await PostmasterCheck.FindAsync(proxy, stop);
            Tell("Note", proxy.FindNotes().Concat(postmaster is null ? [] : [postmaster]));
            await ProxyHost.TryAsync(proxy);
        }
        else
        {
            Tell("Note", RightsReview.FindNotes((StoreConfig)config));
            StoreHost.Try((StoreConfig)config);
        }

        var warnings = config.Warnings.Count switch { 0 => "", 1 => ", with 1 warning", var count => $", with {count} warnings" };
        Console.Out.WriteLine($"{file}: a valid {(isStore ? "store" : "proxy")} configuration{warnings}.");
        if (check.Connects && !await ConnectsAsync(check, config, stop))
        {
            return 1;
        }

        return check.IsStrict && config.Warnings.Count > 0 ? 1 : 0;
    }

    private static async Task<bool> ConnectsAsync(Check check, INodeConfig config, CancellationToken stop)
    {
        var report = new TrialReport(Console.Out, stop);
        if (config is ProxyConfig proxy)
        {
            await new ProxyConnections(proxy, check.File, report).TryAsync(check.Logins);
        }
        else
        {
            await new StoreConnections((StoreConfig)config, report).TryAsync();
        }

        Console.Out.WriteLine(report.Summary);
        return report.Failed == 0;
    }

    // Returns the exit code, or null if this process has to do the check.
    private static async Task<int?> CheckAsUserAsync(string[] arguments, string file, bool isStore, string? user, CancellationToken stop)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess || user == "root")
        {
            return user is null || user == Environment.UserName ? null : await CommandOutput.RefuseAsync("--user works only for root, on Linux.");
        }

        if ((user is null ? ServiceAccount.Of(file, isStore) : ServiceAccount.Named(user, isStore)) is not { } account)
        {
            return null;
        }

        // With --user, the new process does the check itself even if the service runs as root.
        var (exitCode, hasErrors, problem) = await account.RunAsync(account.User is "root" or "0" ? [.. arguments, "--user", "root"] : arguments, stop);
        if (problem is not null && user is not null)
        {
            return await CommandOutput.RefuseAsync($"The files cannot be checked as {user}: {problem}.");
        }

        if (problem is not null)
        {
            Tell("Note", [$"the files are checked with root's rights, not with those of the service: {problem}."]);
        }
        else if (hasErrors)
        {
            await Console.Error.WriteLineAsync(
                $"The files were read as the user {account.User}. If that user may not read one: chgrp {account.User} FILE && chmod 640 FILE");
        }

        return exitCode;
    }

    private static void Tell(string kind, IEnumerable<string> sentences)
    {
        foreach (var sentence in sentences)
        {
            Console.Out.WriteLine($"{kind}: {sentence}");
        }
    }

    private sealed record Check(string File, IReadOnlyList<string> Overrides, bool IsStrict, bool Connects, string[] Logins)
    {
        /// <summary>The arguments for the same check in another process.</summary>
        public string[] Words()
        {
            List<string> words = ["check", File, $"--strict={IsStrict}", $"--connect={Connects}"];
            words.AddRange(Overrides.SelectMany(setting => new[] { "--set", setting }));
            words.AddRange(Logins.Select(user => $"--login={user}"));
            return [.. words];
        }
    }
}
