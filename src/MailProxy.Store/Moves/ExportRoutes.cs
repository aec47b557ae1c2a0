namespace MailProxy.Store.Moves;

/// <summary>Answers other stores that copy a user's mail. <see cref="MoveRoutes"/> has already checked the caller's certificate.</summary>
internal sealed class ExportRoutes(StoreMoves moves)
{
    public Task<IResult> Head(HttpContext context, string user, string move) =>
        Task.FromResult(Results.Json(moves.Engine.Moves.Export(user).Head(move, moves.StoreId), ExportJson.Default.ExportHead));

    public Task<IResult> Changes(HttpContext context, string user, CancellationToken cancellationToken)
    {
        var since = MoveRoutes.Number(context.Request.Query["since"], 0UL);
        var after = MoveRoutes.Number(context.Request.Query["after"], 0U);

        // Computing digests reads files, so it must not run on a network thread.
        return Task.Run(
            () => moves.Engine.Moves.Export(user).Changes(MailboxOf(context), since, after, cancellationToken) is { } page
                ? Results.Json(page, ExportJson.Default.ExportPage)
                : Gone("mailbox"),
            cancellationToken);
    }

    public IResult Digests(HttpContext context, string user)
    {
        var after = MoveRoutes.Number(context.Request.Query["after"], 0U);
        var page = moves.Engine.Moves.Export(user).Digests(MailboxOf(context), after, context.RequestAborted);
        return page is null ? Gone("mailbox") : Results.Json(page, MoveJson.Default.DigestPage);
    }

    public Task<IResult> Uids(HttpContext context, string user, CancellationToken cancellationToken) => Task.FromResult(
        moves.Engine.Moves.Export(user).Uids(MailboxOf(context)) is { } uids ? Results.Json(uids, ExportJson.Default.ExportUids) : Gone("mailbox"));

    public Task<IResult> Deliveries(HttpContext context, string user)
    {
        var after = context.Request.Query["after"].ToString();
        var since = MoveRoutes.Number(context.Request.Query["since"], 0L);
        return Task.FromResult(
            after.Length is 0 or RecentDeliveryKeys.DigestOctets * 2 && after.All(char.IsAsciiHexDigit)
                ? Results.Json(moves.Engine.Moves.Export(user).Deliveries(Convert.FromHexString(after), since), ExportJson.Default.ExportDeliveries)
                : MoveRoutes.Problem(400, "No digest", "Give 'after' as a digest of 64 hexadecimal digits."));
    }

    public Task<IResult> Content(HttpContext context, string user, CancellationToken cancellationToken)
    {
        var uid = MoveRoutes.Number(context.Request.RouteValues["uid"] as string, 0U);
        try
        {
            return Task.FromResult(
                moves.Engine.Moves.Export(user).OpenContent(MailboxOf(context), uid) is { } content ? Results.Stream(content, "message/rfc822") : Gone("message"));
        }
        catch (DamagedContentException damage)
        {
            return Task.FromResult(Results.Text(damage.Message, statusCode: StatusCodes.Status422UnprocessableEntity));
        }
    }

    private static ulong MailboxOf(HttpContext context) => MoveRoutes.Number(context.Request.RouteValues["mailbox"] as string, 0UL);

    private static IResult Gone(string what) => MoveRoutes.Problem(404, "Gone", $"There is no such {what}.");
}
