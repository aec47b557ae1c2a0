using MailProxy.Directory.Editing;

namespace MailProxy.Commands;

/// <summary><c>mailproxy operators</c>: lists, adds and removes the tokens in <c>Admin:OperatorsFile</c>.</summary>
internal static class OperatorsCommand
{
    private const string Spreading = "A node reads the file within 30 s, or at once after 'mailproxy proxies reload'. Copy it to the other nodes.";

    public static Command Create()
    {
        var name = new Argument<string>("NAME") { Description = "The operator's name, as the audit shows it." };
        name.Validators.Add(result =>
        {
            if (result.Tokens is [var given] && NamedToken.NameProblem(given.Value) is { } problem)
            {
                result.AddError($"NAME: {problem}.");
            }
        });
        var readOnly = new Option<bool>("--read-only") { Description = "The operator may only look." };
        var support = new Option<bool>("--support") { Description = "The operator may look, search mail, lock, unlock, unblock and end sessions." };
        var add = new Command("add", "Make a token for an operator, and print it. It is not kept anywhere.") { name, readOnly, support };
        add.Validators.Add(result =>
        {
            if (result.GetValue(readOnly) && result.GetValue(support))
            {
                result.AddError("Give either --read-only or --support.");
            }
        });
        var remove = new Command("remove", "Revoke an operator's token.") { name };
        var list = new Command("operators", "List the operators who have their own tokens for the admin API and the console.") { add, remove };
        SetAction(list, (_, node, _) => ListAsync(node.Path));
        SetAction(add, (parsed, node, stop) =>
            AddAsync(node, parsed.GetRequiredValue(name), RoleOf(parsed.GetValue(readOnly), parsed.GetValue(support)), stop));
        SetAction(remove, (parsed, node, stop) => RemoveAsync(node, parsed.GetRequiredValue(name), stop));
        return list;
    }

    private static void SetAction(Command command, Func<ParseResult, Node, CancellationToken, Task<int>> run)
    {
        var arguments = ConfigArguments.OfOperator();
        arguments.AddTo(command);
        command.SetAction((parsed, stop) => UsersFileArguments.RunAsync(() =>
        {
            var file = arguments.AnnouncedFile(parsed);
            var config = ConfigurationLoader.LoadWithoutValidation<ProxyConfig>(file, arguments.Overrides(parsed));
            return config.Admin.OperatorsFile.Length == 0
                ? CommandOutput.RefuseAsync($"{file} has no Admin:OperatorsFile. Name a file there, and restart the node.")
                : run(parsed, new(config, file), stop);
        }));
    }

    private static async Task<int> ListAsync(string path)
    {
        var operators = OperatorsFile.Load(path);
        var table = new TextTable("NAME", "RIGHT");
        operators.Tokens.ToList().ForEach(named => table.Add(named.Name, OperatorsFile.RightOf(named)));
        await Console.Out.WriteLineAsync(operators.Tokens.Count == 0 ? "No operator has a token. To make one: mailproxy operators add NAME" : $"{table}");
        return operators.Problem is null ? 0 : await CommandOutput.RefuseAsync(operators.Problem);
    }

    private static AdminRole RoleOf(bool isReader, bool isSupport) => (isReader, isSupport) switch
    {
        (true, _) => AdminRole.Reader,
        (_, true) => AdminRole.Support,
        _ => AdminRole.Operator,
    };

    private static async Task<int> AddAsync(Node node, string name, AdminRole role, CancellationToken stop)
    {
        var token = AdminToken.Generate();
        var added = OperatorsFile.LineOf(new(name, role, AdminToken.Of(token)));
        try
        {
            using var turn = await FileLock.TakeAsync(node.Path, TimeProvider.System, stop);
            var lines = LinesOf(turn);
            if (lines.Exists(line => OperatorsFile.IsLineOf(name, line)))
            {
                return await CommandOutput.RefuseAsync($"{name} has a token already. For a new one, first run: mailproxy operators remove {name}");
            }

            Write(turn, [.. lines, added]);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // In a pod, the file is a mounted secret.
            await Console.Out.WriteLineAsync(token);
            await Console.Error.WriteLineAsync(
                $"{name} is not added, because {node.Path} cannot be written: {exception.Message}\nThe token works once you have put this line there:\n{added}");
            return 1;
        }

        // Only the token goes to standard output, so that it can be redirected into a file.
        await Console.Out.WriteLineAsync(token);
        await Console.Error.WriteLineAsync($"{name} is added to {node.Path}. {Spreading}");
        var option = role switch { AdminRole.Reader => " --read-only", AdminRole.Support => " --support", _ => "" };
        await TerminalAudit.NoteAsync(node.Config, node.File, $"operators add {name}{option}");
        return 0;
    }

    private static async Task<int> RemoveAsync(Node node, string name, CancellationToken stop)
    {
        using (var turn = await FileLock.TakeAsync(node.Path, TimeProvider.System, stop))
        {
            var lines = LinesOf(turn);
            if (lines.RemoveAll(line => OperatorsFile.IsLineOf(name, line)) == 0)
            {
                return await CommandOutput.RefuseAsync($"{node.Path} has no operator '{name}'.");
            }

            Write(turn, lines);
        }

        await Console.Out.WriteLineAsync($"{name} is removed from {node.Path}. {Spreading} The token works at each node until it has read the new file.");
        await TerminalAudit.NoteAsync(node.Config, node.File, $"operators remove {name}");
        return 0;
    }

    private static List<string> LinesOf(FileLock turn)
    {
        using var text = new StreamReader(new MemoryStream(turn.Read() ?? []));
        return [.. text.ReadToEnd().Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries)];
    }

    private static void Write(FileLock turn, List<string> lines) => turn.Replace(Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => line + "\n"))));

    private sealed record Node(ProxyConfig Config, string File)
    {
        public string Path => Config.Admin.OperatorsFile;
    }
}
