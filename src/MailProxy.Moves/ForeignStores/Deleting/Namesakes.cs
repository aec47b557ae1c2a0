namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>
/// A Dovecot may ignore domains or map names. A name that the directory lacks can then open the mail of somebody who still has
/// an account. The path of the INBOX shows that, and asking for it creates nothing.
/// </summary>
internal sealed class Namesakes(MoveContext context, Account account, Doveadm doveadm)
{
    /// <summary>The end of each refusal.</summary>
    public string Advice { get; init; } = "Nothing was erased there. To erase that mail, give the name that its user has in the directory.";

    /// <exception cref="MoveException">The account's mail is a user's, or that cannot be ruled out.</exception>
    public async Task RequireNoneAsync(CancellationToken stop)
    {
        var inbox = await FindInboxAsync(account.Name, stop) ?? throw Refusal("has no path for its INBOX");
        if (await context.ListDirectoryAsync(stop) is not { } everybody)
        {
            if (await FindInboxAsync($"{LocalPartOf(account.Name)}@probe.invalid", stop) == inbox)
            {
                throw Refusal("ignores its domain, and the directory cannot list whose mail that is");
            }

            return;
        }

        // Asking Dovecot about everybody would take hours. A mapped name leaves its trace in the path.
        var hints = inbox.Split('/').Append(account.Name).Select(LocalPartOf).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var user in everybody)
        {
            var login = (await context.RereadAsync(user, stop))?.Login?.Name ?? user;
            if (hints.Contains(LocalPartOf(login)) && await FindInboxAsync(login, stop) == inbox)
            {
                throw Refusal($"opens the mail of {PrintableText.Of(user)} under it");
            }
        }
    }

    private static string LocalPartOf(string name) => name.Split('@')[0];

    private MoveException Refusal(string finding) => new(
        $"The directory does not know the name {PrintableText.Of(account.Name)}, and {account.Node.Id} {finding}. {Advice}");

    /// <summary>Returns null if Dovecot has no such user.</summary>
    private async Task<string?> FindInboxAsync(string name, CancellationToken stop)
    {
        var (command, question) = DovecotFiles.PathQuestion(name, "dir", "INBOX");
        var answer = await doveadm.RunAsync(command, question, stop);
        if (answer.Rows is JsonArray and [{ } row] && $"{row["path"]}" is ['/', ..] path)
        {
            return path;
        }

        if (answer.Exit is Doveadm.NoSuchUser or Doveadm.NotFound)
        {
            return null;
        }

        throw new MoveException($"{account.Node.Id}: doveadm mailbox path ended with {answer.Exit} for {PrintableText.Of(name)}. See Dovecot's log.");
    }
}
