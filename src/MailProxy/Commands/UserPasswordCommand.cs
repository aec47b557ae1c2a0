using MailProxy.Directory.Editing;

namespace MailProxy.Commands;

/// <summary><c>mailproxy user password NAME</c>: changes a password in the users' file. Running proxies read the changed file. Open sessions go on.</summary>
internal static class UserPasswordCommand
{
    public static Command Create()
    {
        var name = new Argument<string>("NAME") { Description = "The user's name." };
        var arguments = new UsersFileArguments();
        var command = new Command("password", "Change a user's password in the users' file. Asks for it (or reads a line of standard input).") { name };
        arguments.AddTo(command);
        command.SetAction((parsed, stop) => arguments.ChangeAsync(
            parsed, $"user password {parsed.GetRequiredValue(name)}", (file, _) => ChangeAsync(file, parsed.GetRequiredValue(name), stop)));
        return command;
    }

    private static async Task<int> ChangeAsync(UsersFile file, string typed, CancellationToken stop)
    {
        if (Find(file.Look(), typed) is not { } name)
        {
            return await CommandOutput.RefuseAsync(Missing(file, typed));
        }

        if (NewPassword.Read(name, out var refusal) is not { } password)
        {
            return await CommandOutput.RefuseAsync(refusal);
        }

        var stored = Pbkdf2Writer.Write(password);
        var isThere = false;
        await file.ChangeAsync(
            document =>
            {
                isThere = document.Has(name);
                if (isThere)
                {
                    document.SetPassword(name, stored);
                }

                return isThere;
            },
            stop);
        if (!isThere)
        {
            return await CommandOutput.RefuseAsync(Missing(file, name));
        }

        Console.Out.WriteLine($"The password of {name} is changed in {file.Path}.");
        return 0;
    }

    private static string? Find(UsersDocument document, string typed) => document.Canonical(typed) is { } name && document.Has(name) ? name : null;

    private static string Missing(UsersFile file, string name) => $"{file.Path} has no user '{name}'. To add one: mailproxy user add NAME";
}
