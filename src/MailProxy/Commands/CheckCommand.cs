namespace MailProxy.Commands;

/// <summary>
/// <c>mailproxy check FILE</c>: checks a configuration and the files that it names, and lists all errors at once. The command opens no ports and contacts no
/// servers. If the check passes, the node will start, as long as its ports are free and its system user can read the files. Problems that don't prevent the
/// start are warnings.
/// </summary>
internal static class CheckCommand
{
    public static Command Create()
    {
        var strict = new Option<bool>("--strict") { Description = "Exit with 1 for warnings too." };
        var arguments = ConfigArguments.OfCheck();
        var command = new Command("check", "Validate a configuration file, list every error at once, and warn of what will fail.") { strict };
        arguments.AddTo(command);
        command.SetAction((parsed, cancellationToken) =>
            CheckAsync(arguments.File(parsed), arguments.Overrides(parsed), parsed.GetValue(strict), cancellationToken));
        return command;
    }

    private static async Task<int> CheckAsync(string file, IReadOnlyList<string> overrides, bool isStrict, CancellationToken cancellationToken)
    {
        try
        {
            var isStore = ConfigurationLoader.KindOf(file) == typeof(StoreConfig);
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
            Terminal.Out.WriteLine($"{file}: a valid {(isStore ? "store" : "proxy")} configuration{warnings}.");
            return isStrict && config.Warnings.Count > 0 ? 1 : 0;
        }
        catch (Exception exception) when (StartFailure.Explain(exception) is { } sentence)
        {
            return await OperatorCommand.RefuseAsync(sentence);
        }
    }

    private static void Tell(string kind, IEnumerable<string> sentences)
    {
        foreach (var sentence in sentences)
        {
            Terminal.Out.WriteLine($"{kind}: {sentence}");
        }
    }
}
