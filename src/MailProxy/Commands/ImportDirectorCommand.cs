using MailProxy.Import;

namespace MailProxy.Commands;

/// <summary><c>mailproxy import director FILE</c>: prints commands that register the mail servers of a Dovecot Director with Consul.</summary>
internal static class ImportDirectorCommand
{
    // Servers without a tag belong to the store with this id.
    private const string UsualStore = "mail";

    public static Command Create()
    {
        var source = new Argument<FileInfo>("FILE")
        {
            Description = "What doveadm director dump, doveadm director status and doveconf -n print, one after the other.",
        };
        var stores = new Option<string[]>("--store")
        {
            Description = $"TAG=ID: the store of the servers with this tag. Default: the tag. ID alone: the store of servers without a tag. Default: '{UsualStore}'.",
        };
        var meta = new Option<string[]>("--meta")
        {
            Description = "KEY=VALUE: a port or other meta value of all servers, such as imap=143, tls=starttls or login=master.",
        };
        meta.Validators.Add(result =>
        {
            if (result.Tokens.FirstOrDefault(token => token.Value.Split('=', 2) is not [{ Length: > 0 }, { Length: > 0 }]) is { } wrong)
            {
                result.AddError($"--meta {wrong.Value}: write it as KEY=VALUE.");
            }
        });
        var command = new Command("director", "The mail servers of a Dovecot Director, as commands that register them with Consul.") { source, stores, meta };
        command.SetAction((parsed, stop) => RunAsync(
            parsed.GetRequiredValue(source).FullName, Pairs(parsed.GetValue(stores)), Pairs(parsed.GetValue(meta)), stop));
        return command;
    }

    private static async Task<int> RunAsync(string file, Dictionary<string, string> ids, Dictionary<string, string> meta, CancellationToken stop)
    {
        DirectorFile read;
        try
        {
            read = DirectorReader.Read(await File.ReadAllBytesAsync(file, stop));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return await CommandOutput.RefuseAsync(exception.Message);
        }

        if (read.Errors.Count > 0 || read.Servers.Count == 0)
        {
            return await CommandOutput.RefuseAsync(
                read.Errors.Count > 0 ? $"{file} has errors:\n  {string.Join("\n  ", read.Errors)}" : $"{file} names no mail servers.");
        }

        var servers = read.Servers.Select(server => (
            Store: ids.GetValueOrDefault(server.Tag, server.Tag.Length > 0 ? server.Tag : UsualStore),
            Server: server with { Meta = new Dictionary<string, string>(server.Meta.Where(pair => !meta.ContainsKey(pair.Key)).Concat(meta)) })).ToList();
        if (servers.Find(entry => StoreId.Problem(entry.Store) is not null) is { Store: { } bad })
        {
            return await CommandOutput.RefuseAsync($"'{bad}': {StoreId.Problem(bad)}. Name the store: --store TAG=ID.");
        }

        Console.Out.Write(ServerCommands.Format(servers, read.Notes));
        return 0;
    }

    // A value without a key gets an empty key. If a key is repeated, its last value counts.
    private static Dictionary<string, string> Pairs(string[]? texts) => (texts ?? []).Select(text => text.Split('=', 2))
        .GroupBy(pair => pair.Length > 1 ? pair[0] : "").ToDictionary(group => group.Key, group => group.Last()[^1]);
}
