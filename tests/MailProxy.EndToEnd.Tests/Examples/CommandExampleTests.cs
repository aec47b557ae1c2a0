using System.CommandLine;
using MailProxy.Commands;
using MailProxy.Moves;
using MailProxy.Operations;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Examples;

/// <summary>What the command of each operation prints with <c>--json</c>.</summary>
public sealed class CommandExampleTests
{
    private const string Folder = "commands";

    public static TheoryData<string> Commands => [.. Names];

    private static IEnumerable<string> Names => OperationTable.All.Select(operation => operation.Command);

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task A_command_prints_its_example(string name)
    {
        var parsed = MailProxyCommand.ParseRemote([.. name.Split(' '), "--json"]);
        var command = RemoteCommands.Find(parsed)!;
        var example = new Example(Folder, name);
        foreach (var sample in Sample.Both)
        {
            await using var output = new StringWriter();
            var printer = command.PrinterFor(parsed, output, TextWriter.Null);
            var reports = SampleRun.ReportsOf(command.Operation);
            await printer.EndAsync(SampleRun.RunAsync(command.Operation, sample, reports, printer.Print));

            Assert.NotEmpty(output.ToString());
            example.Begin(sample);
            example.Add($"mailproxy {name} --json", output.ToString().TrimEnd());
        }

        await example.VerifyAsync();
    }

    [Fact]
    public void Each_command_with_json_has_an_example_and_each_example_a_command()
    {
        var commands = WithJson(MailProxyCommand.Create(new RemoteOptions()), "");
        var ofStore = StoreExampleTests.Arguments.Keys.Select(name => $"store {name}");

        Assert.Empty(commands.Except(Names).Except(ofStore));
        Example.AssertNoOthers(Folder, commands);
    }

    [Fact]
    public void Each_type_of_answer_or_report_is_in_an_example()
    {
        var types = typeof(Answer).Assembly.GetTypes().Concat(typeof(MoveLine).Assembly.GetTypes())
            .Where(type => !type.IsAbstract && (type.IsSubclassOf(typeof(Answer)) || type.IsSubclassOf(typeof(MoveLine))));
        var shown = OperationTable.All.SelectMany(operation => SampleRun.ReportsOf(operation).Append(operation.AnswerType));

        // Only the web console gets a Note, and a MoveAnswer is printed as its MoveLine, also from a job's record.
        types = types.Where(type => type.DeclaringType != typeof(MailProxy.Operations.Jobs.JobFollower));
        Assert.Empty(types.Except(shown).Except([typeof(Note), typeof(MailProxy.Operations.Moving.MoveAnswer)]));
    }

    private static List<string> WithJson(Command command, string name)
    {
        var found = command.Subcommands.SelectMany(below => WithJson(below, $"{name} {below.Name}".Trim())).ToList();
        if (command.Options.Any(option => option.Name == "--json"))
        {
            found.Add(name);
        }

        return found;
    }
}
