using System.Text.Json.Nodes;

namespace MailProxy.ForeignStores.Clients;

/// <summary>Reaches a Dovecot's file system with the rights of one user.</summary>
internal sealed class DovecotFiles(Doveadm doveadm, string user)
{
    private bool? _takesDriver;

    /// <summary>Returns a path for each folder, or none if the store has no paths of this type.</summary>
    /// <param name="type">As <c>doveadm mailbox path -t</c> takes it.</param>
    public async Task<List<string>> PathsAsync(string type, IEnumerable<string> folders, CancellationToken stop)
    {
        var rows = await doveadm.RequireAsync("mailboxPath", Question(type, folders), stop) as JsonArray ?? [];
        return [.. rows.Select(row => $"{row?["path"]}")];
    }

    /// <summary>Runs a command of <c>doveadm fs</c>.</summary>
    public async Task<DoveadmAnswer> RunAsync(string command, JsonObject parameters, CancellationToken stop)
    {
        // This is asked alone, because Dovecot breaks its answer off if it does not understand the second of two commands.
        _takesDriver ??= (await doveadm.RunAsync("fsStat", DovecotUsers.InFileSystem("/dev/null"), stop)).Exit != Doveadm.NotUnderstood;
        if (_takesDriver.Value)
        {
            parameters["fsDriver"] = "posix";
            parameters["fsArgs"] = "";
            return await RunAsUserAsync(command, parameters, stop);
        }

        // Dovecot 2.4 takes only a file system that its configuration names. Without one it closes the connection.
        parameters["filterName"] = "mail_ext_attachment";
        try
        {
            return await RunAsUserAsync(command, parameters, stop);
        }
        catch (MoveException exception)
        {
            throw new MoveException($"{exception.Message}. Dovecot 2.4 needs the lines for moves in docs/dovecot-2.4.md", exception);
        }
    }

    // The first command makes the process the user. NFS may refuse root, and a folder that root creates would shut the user out.
    private async Task<DoveadmAnswer> RunAsUserAsync(string command, JsonObject parameters, CancellationToken stop)
    {
        var answers = await doveadm.RunAsync([("mailboxPath", Question("dir", ["INBOX"])), (command, parameters)], isLong: false, stop);
        return answers[1];
    }

    private JsonObject Question(string type, IEnumerable<string> folders) => new()
    {
        ["user"] = user,
        ["type"] = type,
        ["mailbox"] = new JsonArray([.. folders.Select(name => (JsonNode)Folder.Decode(name))]),
    };
}
