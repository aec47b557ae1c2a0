using System.Net.Http.Json;

namespace MailProxy.Store.Http;

/// <summary>
/// <c>GET /moves/moved-users?after=USER</c> lists the users whom a move has brought to a store or taken away. A backup does not know who has moved since it
/// was made, so a restore asks the other stores. The route is open to the stores that may copy mail.
/// </summary>
public static class MovedUsers
{
    // Not below /v1/, where proxies forward the requests of users.
    internal const string Route = "/moves/moved-users";

    // About 100 octets of JSON for each.
    private const int PageUsers = 5_000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    /// <summary>Reads all pages. Returns null if the store does not answer, refuses, or is of a version up to commit e2ebe377.</summary>
    public static async Task<Dictionary<string, MovedUser>?> TryReadAsync(HttpClient http, Uri store, CancellationToken stop)
    {
        Dictionary<string, MovedUser> users = new(StringComparer.Ordinal);
        try
        {
            for (var after = ""; after is not null;)
            {
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
                limit.CancelAfter(Patience);
                var address = new Uri(store, $"{Route}?after={Uri.EscapeDataString(after)}");
                var page = await http.GetFromJsonAsync(address, StoreJson.Default.MovedUserPage, limit.Token);
                if (page is not { Users: not null } || page.Next == after || page.Users.Any(one => one is not { User: not null, Move: not null }))
                {
                    return null;
                }

                foreach (var one in page.Users)
                {
                    users[one.User] = one;
                }

                after = page.Next;
            }

            return users;
        }
        catch (Exception error) when (RequestFaults.IsFailedRequest(error, stop))
        {
            return null;
        }
    }

    internal static IResult Answer(HttpContext context, StoreParts parts, StoreAccess access)
    {
        var certificate = context.Connection.ClientCertificate;
        var isTrusted = access.IsTrusted(certificate) || access.IsTrustedStore(certificate) || access.AllowsClear(context.Connection.RemoteIpAddress);
        if (!isTrusted || context.Request.Headers.ContainsKey(StoreHttpServer.UserHeader))
        {
            return Results.StatusCode(StatusCodes.Status403Forbidden);
        }

        return Results.Json(ReadPage(parts, context.Request.Query["after"].ToString(), PageUsers), StoreJson.Default.MovedUserPage);
    }

    internal static MovedUserPage ReadPage(StoreParts parts, string after, int most)
    {
        var names = parts.Database.Rows(StoreTable.Moves, from: [.. Encoding.UTF8.GetBytes(after), 0]).Take(most)
            .Select(row => Encoding.UTF8.GetString(row.Key)).ToList();
        var users =
            from name in names
            let record = parts.Gate.Record(name)
            let move = record.Fence?.Move ?? record.Activated
            where move is not null
            select new MovedUser(name, move, HasLeft: record.Fence is not null);
        return new([.. users], names.Count == most ? names[^1] : null);
    }
}

/// <param name="Move">The id of the user's last move to or from the store.</param>
/// <param name="HasLeft">False if the store serves the user.</param>
public sealed record MovedUser(string User, string Move, bool HasLeft);

/// <param name="Next">The value of <c>after</c> for the next page, or null after the last.</param>
internal sealed record MovedUserPage(IReadOnlyList<MovedUser> Users, string? Next);
