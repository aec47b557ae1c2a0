using System.Text.RegularExpressions;
using MailProxy.Commands;
using MailProxy.EndToEnd.Tests.Rig;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

public sealed class CommandHabitTests
{
    [Theory]
    [InlineData("help", "--help")]
    [InlineData("help user move", "--help user move")]
    [InlineData("user help", "--help user")]
    [InlineData("user help move", "--help user move")]
    [InlineData("user why help", "user why help")]
    [InlineData("sessions help", "sessions help")]
    [InlineData("status help", "--help status")]
    [InlineData("domain list help", "--help domain list")]
    [InlineData("--api https://a.example user help", "--help --api https://a.example user")]
    [InlineData("mail --to help", "mail --to help")]
    [InlineData("stores --json help", "--help stores --json")]
    [InlineData("stores --json list", "stores --json")]
    [InlineData("sessions --json list", "sessions --json")]
    [InlineData("sessions alice list", "sessions alice list")]
    [InlineData("--api https://a.example help", "--help --api https://a.example")]
    [InlineData("--api-token-file help status", "--api-token-file help status")]
    [InlineData("user why version", "user why version")]
    [InlineData("sessions list list", "sessions list")]
    [InlineData("stores list help", "--help stores")]
    [InlineData("help stores list", "--help stores")]
    [InlineData("settings -n a.json", "settings a.json")]
    [InlineData("version", "--version")]
    [InlineData("version --json", "--version")]
    [InlineData("--api https://a.example version", "--version")]
    [InlineData("mail list --since 2h", "mail --since 2h")]
    [InlineData("stores list", "stores")]
    [InlineData("operators list", "operators")]
    [InlineData("sessions list --json", "sessions --json")]
    [InlineData("sessions list alice", "sessions alice")]
    [InlineData("--api https://a.example stores list", "--api https://a.example stores")]
    [InlineData("sessions -- list", "sessions -- list")]
    [InlineData("sessions --store list", "sessions --store list")]
    [InlineData("sessions kick list", "sessions kick list")]
    [InlineData("user find list", "user find list")]
    [InlineData("route list", "route list")]
    [InlineData("store list", "store list")]
    [InlineData("list", "list")]
    public void Usual_words_are_translated_only_where_they_are_no_value(string typed, string meant) =>
        Assert.Equal(meant.Split(' '), CommandWords.Translate(MailProxyCommand.Create(new RemoteOptions()), typed.Split(' ')));

    [Theory]
    [InlineData("stauts", "'mailproxy' has no command 'stauts'. Did you mean 'mailproxy status'?")]
    [InlineData("verison", "'mailproxy' has no command 'verison'. Did you mean 'mailproxy version'?")]
    [InlineData("hlep", "'mailproxy' has no command 'hlep'. Did you mean 'mailproxy help'?")]
    [InlineData("user mvoe --help", "'mailproxy user' has no command 'mvoe'. Did you mean 'mailproxy user move'?")]
    [InlineData("who", "'mailproxy' has no command 'who'. Did you mean 'mailproxy sessions'?")]
    [InlineData("kick alice", "'mailproxy' has no command 'kick'. Did you mean 'mailproxy sessions kick'?")]
    [InlineData("stores ofline a", "'mailproxy stores' has no command 'ofline'. Did you mean 'mailproxy stores offline'?")]
    [InlineData("user move a b --dryrun", "'mailproxy user move' has no option '--dryrun'. Did you mean '--dry-run'?")]
    [InlineData("user move a b --forse", "'mailproxy user move' has no option '--forse'.")]
    [InlineData("sessions --jsn", "'mailproxy sessions' has no option '--jsn'. Did you mean '--json'?")]
    [InlineData("check --conect", "'mailproxy check' has no option '--conect'. Did you mean '--connect'?")]
    [InlineData("stores drain --dryrun a", "'mailproxy stores drain' has no option '--dryrun'. Did you mean '--dry-run'?")]
    [InlineData("route a b", "'mailproxy route' has no further argument like argument 3.")]
    [InlineData("route", "Required argument 'USER' missing for command: 'route'.")]
    public void A_typo_gets_a_hint_only_if_one_is_near(string typed, string problem)
    {
        var lines = UsageError.Lines(MailProxyCommand.ParseRemote(typed.Split(' ')), typed.Split(' ')).ToList();
        Assert.Equal(problem, lines[0]);
        Assert.Matches("^For the usage, run: mailproxy [a-z ]*--help$", Assert.Single(lines[1..]));
    }

    [Theory]
    [InlineData("user lock --frob", true)]
    [InlineData("user lock -x", true)]
    [InlineData("user lock -- --frob", false)]
    [InlineData("user lock --a@example.org", false)]
    [InlineData("user lock a --reason --frob", false)]
    public void An_unknown_option_is_not_taken_for_a_name(string typed, bool isWrong) =>
        Assert.Equal(isWrong, UsageError.IsWrong(MailProxyCommand.ParseRemote(typed.Split(' '))));

    [Theory]
    [InlineData("user move --help")]
    [InlineData("route a b --help")]
    [InlineData("stores --frob --help")]
    public void A_known_command_has_its_help_despite_wrong_arguments(string typed) =>
        Assert.False(UsageError.IsWrong(MailProxyCommand.ParseRemote(typed.Split(' '))));

    [Theory]
    [InlineData("stauts")]
    [InlineData("sessions --jsn")]
    [InlineData("help stauts")]
    [InlineData("user help mvoe")]
    [InlineData("stauts --help")]
    public async Task The_program_answers_a_typo_with_two_lines_on_standard_error(string typed)
    {
        await using var process = MailProxyProcess.Start(typed.Split(' '));
        Assert.Equal(2, await process.ExitAsync());
        Assert.Equal("", process.StandardOutput);
        Assert.Equal(2, process.Output.Trim().Split('\n').Length);
    }

    [Fact]
    public async Task The_help_lists_each_command_once()
    {
        await using var process = MailProxyProcess.Start("help");
        Assert.Equal(0, await process.ExitAsync());
        var listed = Regex.Matches(process.StandardOutput.Split("Commands:")[1], "^  ([a-z-]+) ", RegexOptions.Multiline).Select(row => row.Groups[1].Value);
        var commands = MailProxyCommand.Create(new RemoteOptions()).Subcommands.Where(command => !command.Hidden).Select(command => command.Name);
        Assert.Equal(commands.Order(StringComparer.Ordinal), listed.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("proxy help", "proxy")]
    [InlineData("help help", "[command]")]
    [InlineData("help version", "[command]")]
    [InlineData("--help version", "[command]")]
    [InlineData("--help help", "[command]")]
    [InlineData("version --help", "[command]")]
    [InlineData("--help stores list", "stores")]
    [InlineData("help user lock alice --reason", "user lock")]
    [InlineData("help user lock --", "user lock")]
    [InlineData("--api no-url help", "[command]")]
    [InlineData("--api no-url user lock --help", "user lock")]
    public async Task Help_runs_no_command_and_asks_no_node(string typed, string subject)
    {
        await using var process = MailProxyProcess.Start(typed.Split(' '));
        Assert.Equal(0, await process.ExitAsync());
        Assert.Contains($"Usage:\n  mailproxy {subject} ", process.StandardOutput, StringComparison.Ordinal);
    }

    [Fact]
    public void The_help_fits_a_narrow_terminal()
    {
        var remote = new RemoteOptions();
        var root = MailProxyCommand.Create(remote);
        remote.ShortenHelp(isRemote: true);
        Assert.All(CommandHelp.OfProgram(root, 80), line => Assert.InRange(line.Length, 0, 79));
    }

    [Fact]
    public async Task The_help_of_a_main_command_ends_with_an_example()
    {
        await using var process = MailProxyProcess.Start("help", "user", "why");
        Assert.Equal(0, await process.ExitAsync());
        Assert.EndsWith("Example:\n  mailproxy user why alice@example.org", process.StandardOutput, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_example_is_a_right_command_line() => Assert.All(CommandHelp.Examples, example =>
    {
        var parsed = MailProxyCommand.ParseRemote($"{example.Key} {example.Value}".Split(' '));
        Assert.Empty(parsed.Errors);
        Assert.Equal(example.Key, RemoteCommands.PathOf(parsed));
    });
}
