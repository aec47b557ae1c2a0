using System.CommandLine;
using MailProxy.Nodes.Reloading;

namespace MailProxy.Nodes.Commands;

/// <summary><c>mailproxy proxy --config FILE</c> and <c>mailproxy store --config FILE</c>: run one node.</summary>
public static class NodeCommand
{
    public static Command Create<TConfig>(
        string name, string description, Func<TConfig, ConfigSource<TConfig>, CancellationToken, Task<INode>> start, params Command[] subcommands)
        where TConfig : class, INodeConfig, new()
    {
        var arguments = ConfigArguments.OfNode();
        var command = new Command(name, description);
        arguments.AddTo(command);
        Array.ForEach(subcommands, command.Subcommands.Add);

        // "mailproxy dev" starts its stores with this option. A store's standard input closes when "mailproxy dev" ends or is killed, so no store keeps running
        // after that.
        var endWithInput = new Option<bool>("--end-with-input") { Description = "Stop when standard input ends.", Hidden = true };
        command.Options.Add(endWithInput);
        command.SetAction((parsed, _) =>
        {
            var source = arguments.Source<TConfig>(parsed);
            return NodeRunner.RunAsync(source.Load, (config, stop) => start(config, source, stop), parsed.GetValue(endWithInput) ? InputEndsAsync() : null);
        });
        return command;
    }

    private static Task InputEndsAsync() => Task.Run(() =>
    {
        while (Console.In.Read() >= 0)
        {
            // The input is discarded, because only its end matters.
        }
    });
}
