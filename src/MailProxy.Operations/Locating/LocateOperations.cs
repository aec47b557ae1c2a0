using MailProxy.Moves.Locating;
using MailProxy.Operations.Moving;
using MailProxy.Operations.OldCopies;

namespace MailProxy.Operations.Locating;

/// <summary><c>mailproxy locate</c> and <c>user serve</c>. See docs/after-a-disaster.md.</summary>
internal static class LocateOperations
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public static Task<Ended> LocateAsync(OperationCall call, LocateRequest request)
    {
        var report = new MoveReport(MoveOperations.OutputOf(call));
        return OldCopyOperations.RunAsync(call, report, context => LocateAsync(context, request, report, call));
    }

    public static Task<Ended> ServeAsync(OperationCall call, ServeUserRequest request)
    {
        var report = new MoveReport(MoveOperations.OutputOf(call));
        return OldCopyOperations.RunAsync(
            call, report, context => new UserServe(context, report).RunAsync(request.User, request.Store, request.Anyway, call.Stop));
    }

    /// <summary>For <c>user why</c>. Returns null if the routes are static, or this machine cannot find out in a few seconds.</summary>
    public static async Task<UserLocation?> TryLocateAsync(OperationCall call, string user)
    {
        if (call.Cluster.Settings.Routing.Mode != RoutingMode.Consul)
        {
            return null;
        }

        var patience = call.Cluster.Settings.ProbeTimeout;
        using var timeout = new CancellationTokenSource(patience * 2, call.Cluster.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, timeout.Token);
        try
        {
            await using var context = call.Cluster.OpenMoves(call.Operator);
            await context.StartAsync(limit.Token);
            return await new Locator(context, LocateLogins.Nowhere) { Patience = patience }.LocateAsync(user, pins: false, limit.Token);
        }
        catch (Exception exception) when (
            exception is MoveException or ConsulException or CertificateFileException or IOException or UnauthorizedAccessException
            || (exception is OperationCanceledException && !call.Stop.IsCancellationRequested))
        {
            var reason = exception is OperationCanceledException ? "no answer came in time" : exception.Message;
            await call.Notes.WriteLineAsync(ControlCharacters.Escape($"The stores were not asked where the mail is: {reason}"));
            return null;
        }
    }

    private static async Task<bool> LocateAsync(MoveContext context, LocateRequest request, CommandReport report, OperationCall call)
    {
        var stop = call.Stop;
        await context.StartAsync(stop);
        var locator = new Locator(context, request.LogIn ? LocateLogins.Everywhere : LocateLogins.AtOwnStore)
        {
            SetAside = await Locator.FindSetAsideAsync(context, Patience, stop),
        };
        if (request.User is { } name)
        {
            var location = await locator.LocateTypedAsync(name, request.Pin, stop);
            report.Tell(LocationText.Of(location), location);
            return location.Verdict == LocateVerdict.Right;
        }

        var options = new SearchOptions(request.Pin, request.Rate, request.AcceptLoss);
        var search = new Search(context, locator, options, line => report.Tell(LocationText.InBrief(line), line));
        var end = await search.RunAsync(stop);
        try
        {
            await context.Routes.Searches.WriteAsync(end, stop);
        }
        catch (MoveException exception)
        {
            await call.Notes.WriteLineAsync($"Warning: 'mailproxy status' will not show this result. {call.Cluster.Explain(exception.Message, exception)}");
        }

        report.Tell(LocationText.InBrief(end), end);
        return end.Done;
    }
}
