using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace MailProxy.Store.Moves;

/// <summary>Hands out old, staged and set-aside mail, and deletes set-aside files. <see cref="MoveRoutes"/> has checked the caller's certificate.</summary>
internal sealed class CopyRoutes(StoreMoves moves)
{
    private const int PageUsers = 1_000;
    private const string Tar = "application/x-tar";

    private StoreParts Parts => moves.Engine.Parts;

    public IResult Describe(string user) => Results.Json(moves.Engine.Moves.CopiesOf(user), MoveJson.Default.KeptCopies);

    public IResult DescribeAll(string user) => Results.Json(moves.Engine.Moves.Holdings.Of(user), MoveJson.Default.Holding);

    public IResult ListHoldings(HttpContext context) => Results.Json(
        moves.Engine.Moves.Holdings.ReadPage(context.Request.Query["after"].ToString(), context.RequestAborted), MoveJson.Default.HoldingPage);

    public IResult ListLeftBehind(HttpContext context)
    {
        var users = moves.Engine.Moves.UserList.LeftBehind(context.Request.Query["after"].ToString()).Take(PageUsers).ToList();
        var page = new StoreUserPage(moves.StoreId, users.ConvertAll(user => new StoreUser(user, 0, 0)), users.Count < PageUsers, 0);
        return Results.Json(page, MoveJson.Default.StoreUserPage);
    }

    public IResult ReadMail(HttpContext context, string user)
    {
        using var view = new UserCopyView(Parts, user);
        var stop = context.RequestAborted;
        var items = new CopyReader(user, new CopyDisk(Parts, moves.StoreId)).ReadBoth(view.ListOwn(), view.ListStaged(), stop);
        AllowPauses(context);
        return Results.Stream(body => MailTar.WriteAsync(items.ToAsyncEnumerable(), body, new(), stop), Tar);
    }

    public IResult ListSetAside() => Results.Json(Parts.MovedAside.List().ToArray(), MoveJson.Default.SetAsideFileArray);

    public IResult ReadSetAside(HttpContext context)
    {
        AllowPauses(context);
        return FileOf(context) is { } file ? Results.Stream(File.OpenRead(file.Path), Tar) : Gone();
    }

    public IResult NoteRestored(HttpContext context)
    {
        if (FileOf(context) is not { } file)
        {
            return Gone();
        }

        Parts.MovedAside.NoteRestored(file);
        return Results.Json(FileOf(context) ?? file, MoveJson.Default.SetAsideFile);
    }

    public IResult DeleteSetAside(HttpContext context) => Parts.MovedAside.Delete(NameOf(context)) ? Results.NoContent() : Gone();

    // The client reads as fast as another server takes the mail.
    private static void AllowPauses(HttpContext context) => context.Features.Get<IHttpMinResponseDataRateFeature>()?.MinDataRate = null;

    private static IResult Gone() => MoveRoutes.Problem(404, "Gone", "There is no such file. List them with mailproxy set-aside.");

    private static string NameOf(HttpContext context) => context.Request.RouteValues["name"] as string ?? "";

    // The name is looked up, and never used as a path.
    private SetAsideFile? FileOf(HttpContext context) => Parts.MovedAside.Find(NameOf(context));
}
