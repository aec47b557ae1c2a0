using MailProxy.Import;

namespace MailProxy.Commands;

/// <summary><c>mailproxy import KIND FILE</c>: reads files of another mail system. It imports users, the store that each user is on, or mail servers.</summary>
internal static class ImportCommand
{
    public static Command Create() => new("import", "Import users, their stores, or servers from files of another mail system.")
    {
        Create("passwd", "Users of a Dovecot passwd-file (user:{SCHEME}hash:...), with their servers if it is a proxy's.", PasswdFileReader.Read,
            hasPasswords: true),
        Create("csv", "Users of a table with headings (email, password, home ...), as spreadsheets save it, or of a Dovecot proxy's SQL query.",
            CsvUsersReader.Read, hasPasswords: true),
        Create("popmap", "The stores of users who are in the users' file already, from Perdition's popmap (user:host).", PopmapReader.Read,
            hasPasswords: false),
        ImportDirectorCommand.Create(),
    };

    private static Command Create(string name, string description, Func<ReadOnlySpan<byte>, ImportOptions, ImportedFile> read, bool hasPasswords)
    {
        var source = new Argument<FileInfo>("FILE") { Description = "The file to read. It is not changed." };
        var dryRun = new Option<bool>("--dry-run") { Description = "Show what would be changed, and change nothing." };
        var replace = new Option<bool>("--replace") { Description = "Also change users who exist already." };
        var domain = new Option<string?>("--domain") { Description = "The domain for names without one." };
        var scheme = new Option<string?>("--scheme") { Description = "For passwords without a scheme: PLAIN (they will be hashed), SHA512-CRYPT ..." };
        var stores =
            new Option<string[]>("--store")
            {
                Description = "HOST=ID: users of this host belong to the store with this id. Repeat as needed.",
                AllowMultipleArgumentsPerToken = false
            };
        var homes = new Option<bool>("--homes") { Description = "Import only the stores, of users who are in the users' file already." };
        var servers = new Option<string?>("--servers")
        {
            Description = "Also write commands that register the named hosts as stores in Consul into this file, with --dry-run too.",
        };
        var arguments = new UsersFileArguments();
        var command = new Command(name, description) { source, dryRun, replace, domain, stores, servers };
        if (hasPasswords)
        {
            command.Options.Add(scheme);
            command.Options.Add(homes);
        }

        stores.Validators.Add(result =>
        {
            if (result.Tokens.FirstOrDefault(token => token.Value.Split('=') is not [{ Length: > 0 }, { Length: > 0 }]) is { } wrong)
            {
                result.AddError($"--store {wrong.Value}: write it as HOST=ID.");
            }
        });
        arguments.AddTo(command);
        string? WordsOf(ParseResult parsed) => parsed.GetValue(dryRun) ? null : $"import {name} {parsed.GetRequiredValue(source).FullName}";
        command.SetAction((parsed, stop) => arguments.ChangeAsync(parsed, WordsOf(parsed), (file, config) =>
        {
            var import = new UsersImport(file, read, hasPasswords && !parsed.GetValue(homes))
            {
                IsDryRun = parsed.GetValue(dryRun),
                Replaces = parsed.GetValue(replace),
                Domain = parsed.GetValue(domain),
                Scheme = hasPasswords ? parsed.GetValue(scheme) : null,
                Stores = StoreNames.Of(config, parsed.GetValue(stores) ?? []),
                ServersFile = parsed.GetValue(servers),
            };
            return import.RunAsync(parsed.GetRequiredValue(source).FullName, stop);
        }));
        return command;
    }
}
