using System.Text.RegularExpressions;
using Xunit;

namespace MailProxy.Architecture.Tests;

/// <summary>Rules for every source file.</summary>
public sealed partial class SourceTests
{
    // The same as in .editorconfig.
    private const int MaxWidth = 160;

    private static readonly IReadOnlyList<SourceFile> Code = Repository.Sources("src");
    private static readonly IReadOnlyList<SourceFile> Tests = [.. Repository.Sources("tests"), .. Repository.Sources("bench")];

    [Fact]
    public void No_line_without_a_string_is_too_wide() =>
        Offences.None(
            from file in Code.Concat(Tests)
            from line in file.TextlessLines
            where line.Text.Length > MaxWidth
            select $"{file.RelativePath}:{line.Number}: {line.Text.Length} characters");

    [Fact]
    public void No_file_repeats_a_using_of_its_project() =>
        Offences.None(
            from project in Repository.Projects("src")
            from file in Code
            where file.RelativePath.StartsWith($"src/{project.Name}/", StringComparison.Ordinal)
            from name in project.Usings
            where file.Lines.Contains($"using {name};")
            select $"{file.RelativePath}: {name}");

    [Fact]
    public void There_are_no_todo_marks() => Offences.None(Code.SelectMany(file => file.Find(Undone())));

    [Fact]
    public void No_warning_is_disabled_in_the_code() => Offences.None(Code.Concat(Tests).SelectMany(file => file.Find(Silenced())));

    [Fact]
    public void No_catch_block_is_empty() => Offences.None(Code.Concat(Tests).SelectMany(file => file.Find(EmptyCatch())));

    [Fact]
    public void There_is_no_async_void_and_no_blocking_on_tasks() =>
        Offences.None(Code.SelectMany(file => file.Find(AsyncVoid())));

    [Fact]
    public void No_test_is_always_skipped() =>
        Offences.None(
            Tests.Where(file => !file.RelativePath.Contains("MailProxy.Architecture.Tests", StringComparison.Ordinal))
                .SelectMany(file => file.Find(Skips())));

    [Fact]
    public void A_file_is_named_after_its_first_type_and_other_types_in_it_are_small()
    {
        // A test file may list classes without bodies: `class ATests() : ASuite(...);`.
        var wrong = Code.Concat(Tests.Where(file => file.HasBodies))
            .Where(file => file.TopLevelTypes.Count > 0)
            .Where(file => file.TopLevelTypes[0] != file.Stem || file.TopLevelTypes.Skip(1).Any(other => !file.IsSmall(other)))
            .Select(file => $"{file.RelativePath}: {string.Join(", ", file.TopLevelTypes)}");

        Offences.None(wrong);
    }

    [Fact]
    public void The_namespace_matches_the_folder()
    {
        var wrong =
            from file in Code.Concat(Tests)
            let folder = string.Join('.', file.RelativePath.Split('/')[1..^1])
            where file.Namespace is not null && file.Namespace != folder
            select $"{file.RelativePath}: {file.Namespace}";

        Offences.None(wrong);
    }

    [Fact]
    public void The_patterns_find_violations()
    {
        Assert.Matches(Undone(), "throw new Not" + "ImplementedException();");
        Assert.Matches(Undone(), "// TO" + "DO: later");
        Assert.Matches(Silenced(), "#pragma warning " + "disable CA1000");
        Assert.Matches(EmptyCatch(), "catch (IOException)\n{\n}");
        Assert.Matches(EmptyCatch(), "catch { " + "}");
        Assert.Matches(EmptyCatch(), "catch (Exception e) when (e is IOException or X(1)) { " + "}");
        Assert.DoesNotMatch(EmptyCatch(), "catch (IOException)\n{\n    // The peer is gone, as it may be.\n}");
        Assert.Matches(AsyncVoid(), "private async " + "void Run()");
        Assert.Matches(Skips(), "[Fact(Skip = \"later\")]");
    }

    [GeneratedRegex(@"\bNotImplementedException\b|\bTODO\b|\bFIXME\b|\bXXX\b|\bHACK\b")]
    private static partial Regex Undone();

    [GeneratedRegex(@"^\s*#pragma\s+warning\s+disable", RegexOptions.Multiline)]
    private static partial Regex Silenced();

    // A catch block that contains a comment with the reason does not count as empty.
    [GeneratedRegex(@"\bcatch\b\s*(?:\([^)]*\)\s*)?(?:when\s*\((?>[^()]+|\((?<open>)|\)(?<-open>))*(?(open)(?!))\)\s*)?\{\s*\}")]
    private static partial Regex EmptyCatch();

    [GeneratedRegex(@"\basync\s+void\b|\.GetAwaiter\(\)\.GetResult\(\)")]
    private static partial Regex AsyncVoid();

    [GeneratedRegex(@"\bSkip\s*=\s*""")]
    private static partial Regex Skips();
}
