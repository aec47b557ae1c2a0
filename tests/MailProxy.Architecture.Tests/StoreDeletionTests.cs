using System.Text.RegularExpressions;
using Xunit;

namespace MailProxy.Architecture.Tests;

/// <summary>In a move, the reference store deletes only what its gate has cleared.</summary>
public sealed class StoreDeletionTests
{
    [Theory]
    [InlineData(@"\.(ReleaseMailbox|ReleaseLink|ClearPending|DeletePending|WriteScripts|SetStagedNames)\b", "CopyRemoval")]
    [InlineData(@"\.SetPending\(.*, null\)", "CopyRemoval")]
    [InlineData(@"\.(SetRow|ExpungeAsync|DeleteAsync|OpenUserAsync)\b|\b(ChangeNames|TransferMessages|FilterChanges)\b", "")]
    [InlineData(@"new Clearance\b|Clearance \w+ = new\b|[Cc]learance with\b|record Clearance\b", "DeletionGate")]
    public void In_the_stores_code_for_moves_only_one_file_may_do_this(string pattern, string owner)
    {
        var code = Repository.Sources("src").Where(file => file.Namespace is "MailProxy.Store.Moves" or "MailProxy.Store.Engine.Moves");
        Assert.Equal(owner, FilesWith(code, pattern));
    }

    [Theory]
    [InlineData(@"\bCopyRemoval\.", "ChangeMoves StagedCopy")]
    [InlineData(@"\.PurgeLeftBehindAsync\b", "ReferenceOldCopy")]
    [InlineData(@"\.DropStagedAsync\b", "MoveRoutes ReferenceErase ReferenceServe StoreApiMover")]
    public void Only_those_who_bring_proof_ask_for_a_deletion(string pattern, string owners) =>
        Assert.Equal(owners, FilesWith(Repository.Sources("src"), pattern));

    private static string FilesWith(IEnumerable<SourceFile> code, string pattern) =>
        string.Join(' ', code.Where(file => Regex.IsMatch(file.Text, pattern)).Select(file => file.Stem).Order(StringComparer.Ordinal));
}
