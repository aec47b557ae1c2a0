using MailProxy.Setup;

namespace MailProxy.Commands;

/// <summary><c>mailproxy init</c>: asks five questions, and writes a checked configuration for one proxy in front of one store.</summary>
internal static class InitCommand
{
    public static Command Create()
    {
        var questions = new InitQuestions();
        var folder = new Option<string>("--folder")
        {
            Description = "The folder that gets the files.",
            DefaultValueFactory = _ => Path.GetDirectoryName(DefaultFile.OfSystem)!,
        };
        var replace = new Option<bool>("--replace") { Description = "Replace a configuration that is there. The old files are kept as NAME.old." };
        var command = new Command("init", "Write a checked configuration for one proxy. Asks five questions, unless options answer them.");
        questions.AddTo(command);
        command.Options.Add(folder);
        command.Options.Add(replace);
        command.Subcommands.Add(InitClusterCommands.CreateCluster());
        command.Subcommands.Add(InitClusterCommands.CreateConsul());
        command.SetAction((parsed, stop) => StartFailure.GuardAsync(async () =>
        {
            var files = new SetupFolder(Path.GetFullPath(parsed.GetRequiredValue(folder)), parsed.GetValue(replace));
            files.RequireFree();
            await new FirstSetup(questions.Ask(parsed), files).RunAsync(stop);
            return 0;
        }));
        return command;
    }
}
