namespace MailProxy.Commands;

/// <summary><c>mailproxy user hold USER</c> makes a user's new logins and mail wait until <c>mailproxy user release USER</c> is run.</summary>
internal static class UserHoldCommand
{
    public static Command CreateHold() => Create(
        "hold", "Let a user's new logins and mail wait until 'user release', for work on the mailbox. Open sessions go on.",
        (hold, user, stop) => hold.HoldAsync(user, stop), "held", "{0} is on hold: new logins and mail wait. Open sessions go on until you end them: mailproxy sessions kick {0}\nTo end the hold: mailproxy user release {0}");

    public static Command CreateRelease() => Create(
        "release", "End the hold of a user.", (hold, user, stop) => hold.ReleaseAsync(user, stop), "active", "{0} can log in again, at {1}.");

    private static Command Create(
        string word, string description, Func<UserHold, string, CancellationToken, Task<(string User, string Store)>> run, string state, string text)
    {
        var arguments = ConfigArguments.OfOperator();
        var user = new Argument<string>("USER") { Description = "The canonical name, or an address." };
        return OperatorCommand.WithConfig(
            new Command(word, description) { user },
            async (parsed, _, isJson, stop) =>
            {
                await using var context = MoveContextFactory.Create(arguments.File(parsed), arguments.Overrides(parsed));
                var (name, store) = await run(new UserHold(context), parsed.GetRequiredValue(user), stop);
                Terminal.Out.WriteLine(
                    isJson ? OperatorCommand.Json(new { user = name, store, state }) : string.Format(CultureInfo.InvariantCulture, text, name, store));
                return 0;
            },
            isChange: true, arguments);
    }
}
