namespace MailProxy.Commands;

/// <summary><c>mailproxy settings</c>, which is like <c>doveconf -n</c> and <c>postconf -n</c>.</summary>
internal static class SettingsCommand
{
    public static Command Create()
    {
        var arguments = ConfigArguments.OfCheck();
        var command = new Command("settings", "Print the settings of a configuration that differ from the defaults, without secrets.");
        arguments.AddTo(command);
        command.SetAction((parsed, _) => StartFailure.GuardAsync(() =>
        {
            Print(arguments.File(parsed), arguments.Overrides(parsed));
            return Task.FromResult(0);
        }));
        return command;
    }

    private static void Print(string file, IReadOnlyList<string> overrides)
    {
        INodeConfig config = ConfigurationLoader.IsOfStore(file)
            ? ConfigurationLoader.LoadAsWritten<StoreConfig>(file, overrides)
            : ConfigurationLoader.LoadAsWritten<ProxyConfig>(file, overrides);
        Console.Out.WriteLine($"# {file}");
        foreach (var line in ChangedSettings.LinesOf(config, Path.GetDirectoryName(file)!))
        {
            Console.Out.WriteLine(line);
        }
    }
}
