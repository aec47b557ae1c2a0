using System.Text.Json.Nodes;

namespace MailProxy.ForeignStores.Clients;

/// <summary>Reaches a Dovecot's file system with the rights of one user.</summary>
internal sealed class DovecotFiles(Doveadm doveadm, string user)
{
    private bool? _takesDriver;

    public static (string, JsonObject) PathQuestion(string user, string type, string folder) =>
        ("mailboxPath", new() { ["user"] = user, ["type"] = type, ["mailbox"] = new JsonArray(Folder.Decode(folder)) });

    /// <summary>Returns a path for each folder, or none if the store has no paths of this type.</summary>
    /// <param name="type">As <c>doveadm mailbox path -t</c> takes it.</param>
    public async Task<List<string>> PathsAsync(string type, IEnumerable<string> folders, CancellationToken stop)
    {
        var answers = await doveadm.RunAsync([.. folders.Select(folder => PathQuestion(user, type, folder))], isLong: false, stop);
        var paths = new List<string>();
        foreach (var answer in answers)
        {
            var rows = answer.Rows as JsonArray ?? throw new MoveException($"doveadm mailbox path ended with {answer.Exit}. See Dovecot's log");
            paths.AddRange(rows.Select(row => $"{row?["path"]}"));
        }

        return paths;
    }

    /// <summary>Runs a command of <c>doveadm fs</c>.</summary>
    public async Task<DoveadmAnswer> RunAsync(string command, JsonObject parameters, CancellationToken stop) =>
        (await RunEachAsync(command, [parameters], stop))[0];

    /// <summary>Runs it once for each set of parameters, in one request.</summary>
    public async Task<List<DoveadmAnswer>> RunEachAsync(string command, List<JsonObject> runs, CancellationToken stop)
    {
        // This is asked alone, because Dovecot breaks its answer off if it does not understand the second of two commands.
        _takesDriver ??= (await doveadm.RunAsync("fsStat", DovecotUsers.InFileSystem("/dev/null"), stop)).Exit != Doveadm.NotUnderstood;
        if (_takesDriver.Value)
        {
            foreach (var parameters in runs)
            {
                parameters["fsDriver"] = "posix";
                parameters["fsArgs"] = "";
            }

            return await RunAsUserAsync(command, runs, stop);
        }

        // Dovecot 2.4 takes only a file system that its configuration names. Without one it closes the connection.
        runs.ForEach(parameters => parameters["filterName"] = "mail_ext_attachment");
        try
        {
            return await RunAsUserAsync(command, runs, stop);
        }
        catch (MoveException exception)
        {
            throw new MoveException($"{exception.Message}. Dovecot 2.4 needs the lines for moves in docs/dovecot-2.4.md", exception);
        }
    }

    // The first command makes the process the user. NFS may refuse root, and a folder that root creates would shut the user out.
    private async Task<List<DoveadmAnswer>> RunAsUserAsync(string command, List<JsonObject> runs, CancellationToken stop)
    {
        var answers = await doveadm.RunAsync(
            [PathQuestion(user, "dir", "INBOX"), .. runs.Select(parameters => (command, parameters))], isLong: false, stop);
        return [.. answers.Skip(1)];
    }
}
