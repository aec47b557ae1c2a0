using MailProxy.Setup.Registering;

namespace MailProxy.Commands;

/// <summary><c>mailproxy stores remove</c>. It is no operation of the admin API, because it may read for hours, and is no job.</summary>
internal static class StoresCommands
{
    public static Command CreateRemove()
    {
        var id = new Argument<string>("ID") { Description = "The store's id." };
        var server = new Argument<string?>("SERVER")
        {
            Description = "The server's name or address, if the store has several.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var force = new Option<bool>("--force") { Description = "Remove it although it may have users, or mail that they lack." };
        var users = new Option<string?>("--users")
        {
            Description = "A file with all users who have lived there. Needed if neither the store nor the directory can list them.",
            HelpName = "FILE",
        };
        var command = new Command("remove", "Take a mail server that has no users out of Consul. Deletes no mail.") { id, server, users, force };
        var agent = new Option<string?>("--agent")
        {
            Description = "The address of the mail server's own Consul agent, which keeps the registration and checks a port. Default: it has none.",
        };
        var arguments = ConfigArguments.OfOperator();
        command.Options.Add(agent);
        arguments.AddTo(command);
        command.SetAction((parsed, stop) => StartFailure.GuardAsync(async () =>
        {
            var file = arguments.AnnouncedFile(parsed);
            var config = ConfigurationLoader.Load<ProxyConfig>(file, arguments.Overrides(parsed));
            await using var cluster = new ClusterView(new(file, IsNamed: true), () => ClusterConfiguration.Of(config, file), null, Console.Error);
            try
            {
                using var registrar = new ServerRegistrar(cluster, parsed.GetValue(agent), Console.Out);
                await registrar.RemoveAsync(parsed.GetRequiredValue(id), parsed.GetValue(server), parsed.GetValue(users), parsed.GetValue(force), stop);
            }
            catch (OperationException exception)
            {
                return await CommandOutput.RefuseAsync(exception.Message, exception.ExitCode);
            }
            catch (Exception exception) when (exception is ConsulException or MoveException or TimeoutException)
            {
                return await CommandOutput.RefuseAsync(ServerRegistrar.Explain(cluster, exception));
            }

            // Options are left out, because --set may have a secret.
            var words = command.Arguments.SelectMany(argument => parsed.GetResult(argument)?.Tokens ?? []).Select(token => token.Value);
            await TerminalAudit.NoteAsync(config, file, $"stores {command.Name} {string.Join(' ', words)}");
            return 0;
        }));
        return command;
    }
}
