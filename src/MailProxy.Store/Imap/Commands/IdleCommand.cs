namespace MailProxy.Store.Imap.Commands;

/// <summary>IDLE (RFC 2177): sends each change of the mailbox at once, until the client sends DONE.</summary>
internal static class IdleCommand
{
    // The maximum length in octets of the line with DONE.
    private const int DoneLimit = 64;

    public static async ValueTask<ImapReply> RunAsync(ImapSession session, ImapCommand command)
    {
        if (!command.Arguments.IsEmpty)
        {
            return ImapReply.Bad("IDLE takes no arguments.");
        }

        session.Client.Write("+ Idling.\r\n");
        await WriteChangesUntilInputAsync(session, mayExpunge: true, session.Notifier?.WatchesSelected ?? true);
        var line = await session.Client.ReadLineAsync(DoneLimit, session.Options.StallLimit);
        return line is not null && Encoding.Latin1.GetString(line).Equals("DONE", StringComparison.OrdinalIgnoreCase)
            ? ImapReply.Ok("IDLE completed.")
            : ImapReply.Bad("IDLE ends with DONE.");
    }

    /// <param name="withSelected">False if the changes of the selected mailbox must wait for the next command.</param>
    public static async Task WriteChangesUntilInputAsync(ImapSession session, bool mayExpunge, bool withSelected)
    {
        var changed = new ChangeSignal();
        var mail = session.Notifier is null ? null : session.Mail;
        session.Selected?.Mailbox.Changed += changed.Raise;
        mail?.Changed += changed.Raise;
        try
        {
            // This task waits for the client's next line while the loop below writes changes.
            var input = session.Client.WaitForInputAsync(session.Options.IdleLimit);
            while (!input.IsCompleted)
            {
                // The next signal is requested before the changes are written, so that no change in between is missed.
                var next = changed.Next();
                if (!withSelected)
                {
                    await session.Notifier!.WriteAsync([]);
                }
                else if (await session.WriteChangesAsync(mayExpunge) is { } modSeq)
                {
                    session.Client.Write(string.Create(CultureInfo.InvariantCulture, $"* OK [HIGHESTMODSEQ {modSeq}] Highest mod-sequence.\r\n"));
                }

                await session.Client.FlushAsync();
                await Task.WhenAny(input, next);
            }

            await input;
        }
        finally
        {
            session.Selected?.Mailbox.Changed -= changed.Raise;
            mail?.Changed -= changed.Raise;
        }
    }

    /// <summary>Tells one waiting task that the mailbox has changed. Any thread may raise the signal.</summary>
    private sealed class ChangeSignal
    {
        private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Raise() => Volatile.Read(ref _next).TrySetResult();

        public Task Next()
        {
            var next = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Volatile.Write(ref _next, next);
            return next.Task;
        }
    }
}
