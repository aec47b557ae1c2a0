using System.Diagnostics;
using MailProxy.MoveApi;
using MailProxy.Moves.Bulk;
using MailProxy.Moves.Locating;
using MailProxy.Operations.Diagnostics;
using MailProxy.Operations.Status;

namespace MailProxy.Operations.Locating;

/// <summary>Words what <c>locate</c> has found. Names come from stores, so all text is escaped.</summary>
internal static class LocationText
{
    public static string Of(UserLocation location)
    {
        var table = new TextTable("STORE", "HAS", "MESSAGES", "SCRIPTS", "SIZE", "NEWEST");
        foreach (var (store, has, size) in RowsOf(location))
        {
            var newest = size?.Newest is { } date ? Diagnosis.Time(date) : null;
            table.Add(store, has, $"{size?.Messages}", size is { Scripts: > 0 } ? $"{size.Scripts}" : null, size is null ? null : Amount.Size(size.Octets), newest);
        }

        string[] notes =
        [
            .. location.Stores.Select(store => store.Doubt).OfType<string>(),
            .. location.Notes ?? [],
            .. location.Commands.Select(command => $"To do: {command}"),
        ];
        List<string> lines = [Headline(location)];
        if (location.Stores.Count > 0)
        {
            lines.Add(table.ToString());
        }

        lines.AddRange(notes.Select(ControlCharacters.Escape));
        return string.Join('\n', lines);
    }

    /// <summary>A row for each copy, and one for each store without any.</summary>
    public static IEnumerable<(string Store, string Has, MailSize? Size)> RowsOf(UserLocation location)
    {
        foreach (var store in location.Stores)
        {
            var name = store.Store == location.Route ? $"{store.Store} (route)" : store.Store;
            var fence = store.RefersTo is null ? "" : $", refers to {store.RefersTo}";
            var late = store.Late == 0 ? "" : $", {store.Late} late";
            (string Has, MailSize? Size)[] copies =
                [("live", store.Live), ($"old{fence}{late}", store.Old), ("staged", store.Staged), ("set aside", store.SetAside)];
            if (store is { Live: null, Old: null })
            {
                yield return (name, store.Doubt is null ? $"no mailbox{fence}" : "not known", null);
            }

            foreach (var (has, size) in copies.Where(copy => copy.Size is not null))
            {
                yield return (name, has, size);
            }
        }
    }

    /// <summary>The text for a line of <c>locate --all</c>.</summary>
    public static string InBrief(MoveLine line) => line switch
    {
        UserLocation location => string.Join("\n  ", [Headline(location), .. location.Commands.Select(ControlCharacters.Escape)]),
        SearchProgress progress => $"{progress.Users} users in {progress.Seconds:0} s: {progress.Wrong} wrong, {progress.Pinned} pinned so far.",
        SearchEnd end => string.Join("\n  ", [
            $"{Summary(end)}{(end.Pinned == 0 ? "" : $" {end.Pinned} were pinned.")}",
            .. LastSearch.LossesIn(end).Select(MailLosses.SentenceOf).Concat(end.Gaps).Concat(end.Notes ?? []).Select(ControlCharacters.Escape)]),
        _ => throw new UnreachableException(),
    };

    public static string Summary(SearchEnd end)
    {
        (long Count, string Word)[] others =
            [(end.Hidden, "hidden"), (end.Split, "split"), (end.Refused, "refused everywhere"), (end.Moving, "being moved"), (end.Unknown, "unknown")];
        return $"{end.Users} users: {end.Right} right{string.Concat(others.Where(one => one.Count > 0).Select(one => $", {one.Count} {one.Word}"))}.";
    }

    public static string WordOf(LocateVerdict verdict) => verdict switch
    {
        LocateVerdict.Refused => "refused everywhere",
        LocateVerdict.Moving => "being moved",
        _ => verdict.ToString().ToLowerInvariant(),
    };

    private static string Headline(UserLocation location) => ControlCharacters.Escape(
        $"{location.User}: {(location.Pinned is { } store ? $"pinned to {store}, and now " : "")}{WordOf(location.Verdict)}. {location.Sentence}");
}
