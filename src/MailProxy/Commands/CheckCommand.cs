using MailProxy.Setup;

namespace MailProxy.Commands;

/// <summary>
/// <c>mailproxy check FILE</c>: checks a configuration and the files that it names, and lists all errors at once. The command opens no ports and contacts no
/// servers. If the check passes, the node will start, as long as its ports are free. Problems that don't prevent the start are warnings. If root checks a
/// service's configuration, the check runs as the service's user.
/// </summary>
internal static class CheckCommand
{
    public static Command Create()
    {
        var strict = new Option<bool>("--strict") { Description = "Exit with 1 for warnings too." };
        var user = new Option<string?>("--user") { Description = "For root: read the files as this system user. Default for a service's file: its user." };
        var arguments = ConfigArguments.OfCheck();
        var command = new Command("check", "Validate a configuration file, list every error at once, and warn of what will fail.") { strict, user };
        arguments.AddTo(command);
        command.SetAction((parsed, cancellationToken) =>
            CheckAsync(arguments.File(parsed), arguments.Overrides(parsed), parsed.GetValue(strict), parsed.GetValue(user), cancellationToken));
        return command;
    }

    private static async Task<int> CheckAsync(string file, IReadOnlyList<string> overrides, bool isStrict, string? user, CancellationToken cancellationToken)
    {
        try
        {
            var isStore = ConfigurationLoader.KindOf(file) == typeof(StoreConfig);
            string[] again = ["check", file, .. overrides.SelectMany(setting => new[] { "--set", setting }), .. isStrict ? ["--strict"] : Array.Empty<string>()];
            if (await CheckAsUserAsync(again, file, isStore, user, cancellationToken) is { } exitCode)
            {
                return exitCode;
            }

            INodeConfig config = isStore
                ? ConfigurationLoader.Load<StoreConfig>(file, overrides, ConfigurationReview.Find)
                : ConfigurationLoader.Load<ProxyConfig>(file, overrides, ConfigurationReview.Find);
            Tell("Warning", config.Warnings);
            if (config is ProxyConfig proxy)
            {
                var postmaster = await PostmasterCheck.FindAsync(proxy, cancellationToken);
                Tell("Note", proxy.FindNotes().Concat(postmaster is null ? [] : [postmaster]));
                await ProxyHost.TryAsync(proxy);
            }
            else
            {
                StoreHost.Try((StoreConfig)config);
            }

            var warnings = config.Warnings.Count switch { 0 => "", 1 => ", with 1 warning", var count => $", with {count} warnings" };
            Console.Out.WriteLine($"{file}: a valid {(isStore ? "store" : "proxy")} configuration{warnings}.");
            return isStrict && config.Warnings.Count > 0 ? 1 : 0;
        }
        catch (Exception exception) when (StartFailure.Explain(exception) is { } sentence)
        {
            return await CommandOutput.RefuseAsync(sentence);
        }
    }

    // Returns the exit code, or null if this process has to do the check.
    private static async Task<int?> CheckAsUserAsync(string[] arguments, string file, bool isStore, string? user, CancellationToken stop)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess || user == "root")
        {
            return user is null || user == Environment.UserName ? null : await CommandOutput.RefuseAsync("--user works only for root, on Linux.");
        }

        var service = ServiceAccount.Of(file, isStore);
        if ((user is null || user == service?.User ? service : new ServiceAccount(user, null)) is not { } account)
        {
            return null;
        }

        // With --user, the new process does the check itself even if the service runs as root.
        var (exitCode, problem) = await account.RunAsync(account.User is "root" or "0" ? [.. arguments, "--user", "root"] : arguments, stop);
        if (problem is not null && user is not null)
        {
            return await CommandOutput.RefuseAsync($"The files cannot be checked as {user}: {problem}.");
        }

        if (problem is not null)
        {
            Tell("Note", [$"the files are checked with root's rights, not with those of the service: {problem}."]);
        }
        else if (exitCode != 0)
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
}
