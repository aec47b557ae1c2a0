using MailProxy.Directory.Editing;
using MailProxy.Nodes.Commands;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Store.Mime;

namespace MailProxy.Store.Hosting.Commands;

/// <summary>Helpers that the subcommands of <c>mailproxy store</c> share: the store's configuration, progress output, and error messages.</summary>
internal static class StoreDataCommand
{
    public const string NotServing = "This node of a pair does not serve now. Run the command on the node that serves.";

    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(2);

    /// <param name="run">
    /// Does the work, and returns a sentence about the result. The function returns null if it has written its own result to standard output.
    /// </param>
    /// <param name="acceptsFindings">An option with which the command succeeds although it has passed over damaged messages.</param>
    public static Command With(
        Command command, Func<ParseResult, StoreConfig, TransferCounts, ILogger, CancellationToken, Task<string?>> run, Option<bool>? acceptsFindings = null)
    {
        var arguments = ConfigArguments.OfNode();
        var json = new Option<bool>("--json") { Description = "JSON instead of text." };
        command.Options.Add(json);
        arguments.AddTo(command);
        command.SetAction(async (parsed, stop) =>
        {
            var counts = new TransferCounts();
            try
            {
                var config = arguments.Source<StoreConfig>(parsed).Load();
                string? result;
                await using (TimeProvider.System.CreateTimer(_ => Console.Error.WriteLine(Describe(counts) + " ..."), null, ProgressEvery, ProgressEvery))
                {
                    result = await run(parsed, config, counts, new ErrorLines(), stop);
                }

                var isClean = NameFindings(counts);
                if (result is not null)
                {
                    Console.Out.WriteLine(parsed.GetValue(json) ? CommandOutput.Json(counts) : result);
                }

                return isClean || (acceptsFindings is not null && parsed.GetValue(acceptsFindings)) ? 0 : 1;
            }
            catch (Exception exception) when ((exception is StoreFaultException ? exception.Message : StartFailure.Explain(exception)) is { } sentence)
            {
                NameFindings(counts);
                return await CommandOutput.RefuseAsync(sentence);
            }
        });
        return command;
    }

    /// <summary>Returns a text such as "1,200 messages (35.2 MB)".</summary>
    public static string Describe(TransferCounts counts) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Amount.Of(counts.Messages, "message", format: "N0")} ({Amount.Size(counts.Octets)})"
        + $"{(counts.Skipped > 0 ? $", and {counts.Skipped:N0} that were there already" : "")}{(counts.Checked > 0 ? $", {counts.Checked:N0} checked" : "")}"
        + $"{(counts.Healed > 0 ? $", {counts.Healed:N0} damaged ones replaced" : "")}{(counts.Damaged.Count > 0 ? $"; {counts.Damaged.Count:N0} damaged or passed over" : "")}");

    /// <summary>Returns the result of an import or a restore, such as "Imported 1,200 messages (35.2 MB)."</summary>
    public static string DescribeAdded(string verb, TransferCounts counts) => $"{verb} {Describe(counts)}." + (counts.Renumbered == 0 ? "" : string.Create(
        CultureInfo.InvariantCulture, $"\nMailboxes that could not keep their UIDs: {counts.Renumbered:N0}. Mail clients fetch their messages again."));

    /// <summary>Connects to the running store. If the store is not running, opens its data folder in this process.</summary>
    /// <param name="addsMail">
    /// True if the command adds mail, false if it only reads. For a command that only reads, a data folder without mail is an error.
    /// </param>
    public static async Task<IMailDesk> OpenDeskAsync(StoreConfig config, bool addsMail, ILogger logger, CancellationToken stop)
    {
        var store = config.Store;
        if (await DeskClient.TryConnectAsync(store.Data, stop) is { } running)
        {
            return running;
        }

        // This store runs on two nodes (a pair), and this node is stopped. At its next start, this node may replace its mail with the other node's.
        // Any mail added here would then be set aside.
        if (addsMail && config.Pair.Role != PairRole.None)
        {
            throw new StoreUnusableException(NotServing);
        }

        RequireOwner(store);
        try
        {
            return addsMail || System.IO.Directory.Exists(Path.Combine(store.Data, "db"))
                ? new MailDesk(await StoreEngine.OpenAsync(store, new MimeKitMessageAnalyzer(), logger, TimeProvider.System, stop), ownsEngine: true)
                : throw new StoreUnusableException($"{store.Data} has no mail, or this user may not read it.");
        }
        catch (StoreBusyException error) when (config.Pair.Role != PairRole.None)
        {
            throw new StoreUnusableException(NotServing, error);
        }
    }

    /// <summary>Creates a file that only its owner can read. Throws if the file exists.</summary>
    public static FileStream CreatePrivate(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 64 * 1024 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new(path, options);
    }

    /// <summary>
    /// Throws if the command runs as root and the data folder belongs to another user. If root creates files there, the store cannot open them.
    /// </summary>
    /// <exception cref="StoreUnusableException">The command must run as another user.</exception>
    public static void RequireOwner(StoreOptions store)
    {
        if (Environment.IsPrivilegedProcess && FileOwner.Of(store.Data) is { User: not 0 and var owner })
        {
            throw new StoreUnusableException($"{store.Data} belongs to another user. Run the command as that user: sudo -u '#{owner}' mailproxy store ...");
        }
    }

    // Returns true if there was nothing to name.
    private static bool NameFindings(TransferCounts counts)
    {
        List<string> lines =
        [
            .. counts.Damaged.Select(message => $"Damaged: {message}"),
            .. counts.SetAside.Select(item => $"Set aside: {item.Path}{(item.User is null ? "" : $", for {item.User}")}"),
            .. counts.Problems,
        ];
        lines.ForEach(Console.Error.WriteLine);
        return lines.Count == 0;
    }

    // Logs to standard error. A node logs to standard output, but these commands print their results there.
    private sealed class ErrorLines : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                Console.Error.WriteLine($"{formatter(state, exception)} {exception?.Message}".TrimEnd());
            }
        }
    }
}
