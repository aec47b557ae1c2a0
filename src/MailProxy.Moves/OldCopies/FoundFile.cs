using System.Runtime.CompilerServices;

namespace MailProxy.Moves.OldCopies;

/// <param name="Keeper">The reference store that has the file, or null.</param>
/// <param name="IsElsewhere">True if only Consul names the file, so that this command cannot read it.</param>
internal sealed record FoundFile(SetAsideFile File, ReferenceCopies? Keeper, bool IsElsewhere)
{
    /// <summary>True for each form in which <c>mailproxy set-aside</c> shows this file.</summary>
    public bool IsNamed(string text) => text == File.Name || text == File.Path || text == $"{File.Machine}:{File.Path}";

    /// <param name="age">Zero fits each file, also one from a store whose clock is ahead.</param>
    public bool IsOlderThan(TimeSpan age, DateTimeOffset now) => age == TimeSpan.Zero || now - File.Time >= age;

    /// <summary>If reading fails, the last item says why, so that the mail before it and in other files is still restored.</summary>
    public async IAsyncEnumerable<MailItem> ReadAsync([EnumeratorCancellation] CancellationToken stop)
    {
        var source = Keeper is null ? ReadHereAsync(stop) : Keeper.ReadSetAsideAsync(File.Name, stop);
        await using var items = source.GetAsyncEnumerator(stop);
        ProblemItem? problem = null;
        while (problem is null)
        {
            try
            {
                if (!await items.MoveNextAsync())
                {
                    yield break;
                }
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or MoveException)
            {
                problem = new(exception.Message);
            }

            yield return problem ?? items.Current;
        }
    }

    private async IAsyncEnumerable<MailItem> ReadHereAsync([EnumeratorCancellation] CancellationToken stop)
    {
        await using var input = System.IO.File.OpenRead(File.Path);
        await foreach (var item in MailTar.ReadAsync(input, null, Array.MaxLength, stop))
        {
            yield return item;
        }
    }
}
