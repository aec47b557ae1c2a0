namespace MailProxy.Directory.Providers.Sql;

/// <summary>Reads all users by pages. Each page begins after the last name of the one before, so users who come or go meanwhile shift nobody.</summary>
internal static class SqlUserList
{
    public static async Task<UserListing> ReadAsync(ISqlDatabase database, SqlQuery query, CancellationToken cancellationToken)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        var starts = new HashSet<string>(StringComparer.Ordinal);
        var after = "";
        while (starts.Add(after))
        {
            var answer = await database.AskAsync(query, new SqlArguments("", "", "") { After = after }, cancellationToken);
            if (answer.Rows is not { } rows)
            {
                return UserListing.Failed(answer.Fault!.Text);
            }

            if (!rows.Columns.Contains("name"))
            {
                return UserListing.Failed($"{query.Name} returns no column name");
            }

            // The operator's query chooses the size of a page, so only an empty one ends the list.
            var page = rows.Values.Select(values => new SqlUserRow(rows, values).Text("name")).OfType<string>().ToList();
            if (page.Count == 0)
            {
                return UserListing.Of(names);
            }

            names.UnionWith(page.Where(name => AddressName.Parse(name, null) is not null).Select(LowerCase.Of));
            after = page[^1];
        }

        return UserListing.Failed($"{query.Name} returns a page again. It needs 'WHERE name > @after ORDER BY name'");
    }
}
