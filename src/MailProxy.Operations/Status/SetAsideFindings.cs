using MailProxy.MoveApi;
using MailProxy.Operations.OldCopies;
using static MailProxy.Operations.Status.ProblemKinds;

namespace MailProxy.Operations.Status;

/// <summary>Finds the set-aside files that wait for an operator.</summary>
internal static class SetAsideFindings
{
    /// <summary>A few users may well empty all their folders. So many point to a store that has lost its mail.</summary>
    public const int ManyEmptied = 5;

    private const int MostNames = 3;

    public static IEnumerable<Finding> Of(SetAsideState state)
    {
        foreach (var (store, sentence) in state.Gaps)
        {
            yield return NotChecked.At(store, $"set-aside mail: {sentence}");
        }

        var waiting = state.Files.Where(file => file.NeedsDecision && file.Cause != SetAsideCauses.Unverified).ToList();
        if (waiting.Count > 0)
        {
            yield return MailSetAside.At("", Some(waiting.ConvertAll(Describe)), waiting.Min(file => file.Time));
        }

        if (state.Abandoned.Count > 0)
        {
            var described = state.Abandoned.Select(one => $"{Describe(one.File)} ({CommandFor(one)})").ToList();
            yield return SetAsideUnverified.At("", Some(described), state.Abandoned.Min(one => one.File.Time));
        }

        var emptied = state.Files.Where(file => file.IsDoubtful && file.Cause == SetAsideCauses.Emptied);
        foreach (var store in emptied.GroupBy(file => file.Store))
        {
            var users = store.Select(file => file.User).Distinct().ToList();
            if (users.Count >= ManyEmptied)
            {
                var detail = $"{users.Count} users, such as {string.Join(", ", users.Take(MostNames))}";
                yield return MailboxesEmptied.At(store.Key, detail, store.Min(file => file.Time));
            }
        }
    }

    private static string Describe(SetAsideFile file) => $"{file.User} in {file.Machine}:{file.Path}";

    // A purge refuses a user who is being moved.
    private static string CommandFor(AbandonedFile one) => one.IsMoving
        ? $"mailproxy user move {ShellWord.Of(one.File.User)} --resume"
        : $"mailproxy user purge {ShellWord.Of(one.File.User)}";

    private static string Some(List<string> files) =>
        string.Join(", ", files.Take(MostNames)) + (files.Count > MostNames ? $", and {files.Count - MostNames} more files" : "");
}
