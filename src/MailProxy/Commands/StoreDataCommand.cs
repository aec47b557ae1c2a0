using MailProxy.Directory.Editing;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Commands;

/// <summary>What the commands below <c>mailproxy store</c> need: the store's configuration, lines of progress, and error messages.</summary>
internal static class StoreDataCommand
{
    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(2);

    /// <param name="run">Does the work, and returns a sentence about the result.</param>
    public static Command With(Command command, Func<ParseResult, StoreConfig, TransferCounts, ILogger, CancellationToken, Task<string>> run)
    {
        var arguments = ConfigArguments.OfNode();
        var json = new Option<bool>("--json") { Description = "JSON instead of text." };
        command.Options.Add(json);
        arguments.AddTo(command);
        command.SetAction(async (parsed, stop) =>
        {
            try
            {
                var config = arguments.Source<StoreConfig>(parsed).Load();
                using var loggers = LoggingSetup.Create(new LogOptions { Level = parsed.GetValue(json) ? LogEventLevel.Fatal : LogEventLevel.Warning });
                var counts = new TransferCounts();
                string result;
                await using (TimeProvider.System.CreateTimer(_ => Terminal.Error.WriteLine(Describe(counts) + " ..."), null, ProgressEvery, ProgressEvery))
                {
                    result = await run(parsed, config, counts, loggers.CreateLogger("store"), stop);
                }

                Terminal.Out.WriteLine(parsed.GetValue(json) ? OperatorCommand.Json(counts) : result);
                return 0;
            }
            catch (Exception exception) when ((exception is StoreFaultException ? exception.Message : StartFailure.Explain(exception)) is { } sentence)
            {
                return await OperatorCommand.RefuseAsync(sentence);
            }
        });
        return command;
    }

    /// <summary>Returns a text such as "1,200 messages (35.2 MB)".</summary>
    public static string Describe(TransferCounts counts) => string.Create(
        CultureInfo.InvariantCulture,
        $"{counts.Messages:N0} {(counts.Messages == 1 ? "message" : "messages")} ({counts.Octets / 1e6:N1} MB)"
        + $"{(counts.Skipped > 0 ? $", and {counts.Skipped:N0} that were there already" : "")}{(counts.Checked > 0 ? $", {counts.Checked:N0} checked" : "")}");

    /// <summary>Refuses root in the folder of another user, because the store could not open the files that root makes.</summary>
    /// <exception cref="StoreUnusableException">The command must run as another user.</exception>
    public static void RequireOwner(StoreOptions store)
    {
        if (Environment.IsPrivilegedProcess && FileOwner.Of(store.Data) is { User: not 0 and var owner })
        {
            throw new StoreUnusableException($"{store.Data} belongs to another user. Run the command as that user: sudo -u '#{owner}' mailproxy store ...");
        }
    }
}
