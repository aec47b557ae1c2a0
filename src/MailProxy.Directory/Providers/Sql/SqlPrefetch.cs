namespace MailProxy.Directory.Providers.Sql;

/// <summary>
/// Fetches, level by level, the rows that <see cref="SqlAddresses"/> will need for the members of an alias. It decides
/// nothing: what it leaves out only costs a round trip.
/// </summary>
internal static class SqlPrefetch
{
    public static async Task RunAsync(
        SqlQueries queries, SqlLookupRows rows, AddressName alias, IReadOnlyList<SqlMember> members, CancellationToken stop)
    {
        HashSet<AddressName> seen = [alias];
        for (var depth = 1; depth <= GroupResolver.MaxDepth && members.Count > 0 && seen.Count <= 2 * SqlRows.MaxRows; depth++)
        {
            var named = members.Where(member => member.Name.Local.Length > 0).ToList();
            var followed = named.Where(member => member.IsUser != true && seen.Add(member.Name)).ToList();
            await rows.PrefetchAsync(queries.Address, followed.Select(member => member.Name), stop);

            var unlisted = followed.FindAll(member => rows.Peek(queries.Address, member.Name) is { Values.Count: 0 });
            var users = named.Except(followed).Where(member => member.User is null).Concat(unlisted.Where(member => member.IsUser is null));
            await rows.PrefetchAsync(queries.Address, unlisted.Select(member => member.Name.CatchAll), stop);
            await rows.PrefetchAsync(queries.User, users.Select(member => member.Name), stop);
            await rows.PrefetchAsync(queries.Domain, unlisted.Select(member => member.Name).DistinctBy(name => name.Domain), stop);

            var answers = followed.Select(member => rows.Peek(queries.Address, member.Name)).OfType<SqlRows>();
            members = [.. answers.SelectMany(answer => SqlAnswers.Members(queries.Address, answer).Members).Take(SqlRows.MaxRows)];
        }
    }
}
