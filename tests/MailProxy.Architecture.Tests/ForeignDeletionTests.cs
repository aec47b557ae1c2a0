using System.Text.RegularExpressions;
using Xunit;

namespace MailProxy.Architecture.Tests;

/// <summary>Only the gate can delete mail at a store that is no reference store.</summary>
public sealed partial class ForeignDeletionTests
{
    private const string Project = "src/MailProxy.Moves/ForeignStores";

    [Fact]
    public void One_file_has_the_commands_that_delete() => Assert.Equal(["Deletions.cs"], FilesWith(Commands()));

    [Fact]
    public void Only_the_gate_calls_that_file() => Assert.Equal(["DeletionGate.cs", "Deletions.cs"], FilesWith(Calls()));

    // CLOSE expunges after a SELECT, and PUTSCRIPT replaces a script. These two files rule that out.
    [Fact]
    public void Commands_that_delete_as_a_side_effect_stay_in_their_clients() =>
        Assert.Equal(["ImapSession.cs", "SieveClient.cs"], FilesWith(SideEffects()));

    private static IEnumerable<string> FilesWith(Regex pattern) => Repository.Sources(Project)
        .Where(file => pattern.IsMatch(file.Text)).Select(file => Path.GetFileName(file.RelativePath)).Order(StringComparer.Ordinal);

    [GeneratedRegex("""
        "(UID )?(EXPUNGE|DELETE|DELETESCRIPT|DELE|MOVE|RENAME|RENAMESCRIPT)[ "]|"(backup|sync|expunge|purge|\w+Delete)"
        """)]
    private static partial Regex Commands();

    [GeneratedRegex(@"\bDeletions\b")]
    private static partial Regex Calls();

    [GeneratedRegex("\"(CLOSE|PUTSCRIPT)[ \"]")]
    private static partial Regex SideEffects();
}
