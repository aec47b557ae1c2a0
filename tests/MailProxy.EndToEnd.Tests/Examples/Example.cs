using System.Text;
using DiffEngine;
using MailProxy.Testing;
using VerifyTests;
using VerifyXunit;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Examples;

/// <summary>
/// Commands or requests with their answers, which are compared with a file in Recorded/. With WRITE_EXAMPLES=1, the
/// file is written instead.
/// </summary>
internal sealed class Example(string folder, string name)
{
    private readonly StringBuilder _text = new();
    private bool _needsEveryField;

    static Example()
    {
        DiffRunner.Disabled = true;
        VerifierSettings.UseUtf8NoBom();

        // Verify would replace these paths in the answers, so a checkout in /api would change the examples.
        VerifierSettings.DontScrubSolutionDirectory();
        VerifierSettings.DontScrubProjectDirectory();
        VerifierSettings.DontScrubUserProfile();
    }

    /// <summary>Fails if a folder has the example of something that is gone.</summary>
    public static void AssertNoOthers(string folder, IEnumerable<string> names)
    {
        // The folder is missing while all examples are recorded anew.
        var files = System.IO.Directory.CreateDirectory(PathOf(folder)).GetFiles("*.verified.txt").Select(file => file.Name);
        Assert.Empty(files.Except(names.Select(one => $"{FileNameOf(one)}.verified.txt")));
    }

    /// <summary>Begins the answers that are made of this sample.</summary>
    public void Begin(Sample sample)
    {
        Begin(sample.Title);
        _needsEveryField = sample == Sample.Full;
    }

    public void Begin(string title)
    {
        _text.Append("# ").Append(title).Append("\n\n");
        _needsEveryField = false;
    }

    public void Add(string question, string answer)
    {
        if (_needsEveryField)
        {
            Assert.DoesNotMatch(@"\bnull\b|\[\]|\{\}", answer);
        }

        _text.Append("> ").Append(question).Append('\n').Append(answer).Append("\n\n");
    }

    public async Task VerifyAsync()
    {
        var settings = new VerifySettings();
        settings.UseDirectory(PathOf(folder));
        settings.UseFileName(FileNameOf(name));
        settings.UseStringComparer((received, recorded, _) => Task.FromResult(Compare(received, recorded)));
        if (Environment.GetEnvironmentVariable("WRITE_EXAMPLES") == "1")
        {
            settings.AutoVerify();
        }

        await Verifier.Verify(_text.ToString().TrimEnd() + "\n", settings);
    }

    // Verify's own message has both texts in full, which can be thousands of lines.
    private static CompareResult Compare(string received, string recorded)
    {
        if (received == recorded)
        {
            return CompareResult.Equal;
        }

        var line = received.AsSpan(0, received.AsSpan().CommonPrefixLength(recorded)).Count('\n');
        return CompareResult.NotEqual($"""
            The first difference is in line {line + 1}. If it is intended, run this test with WRITE_EXAMPLES=1.
            - {recorded.Split('\n')[line]}
            + {received.Split('\n')[line]}
            """);
    }

    private static string PathOf(string folder) =>
        ShippedFile.Path("tests", "MailProxy.EndToEnd.Tests", "Examples", "Recorded", folder);

    private static string FileNameOf(string name) =>
        string.Join('-', name.ToLowerInvariant().Split([' ', '/'], StringSplitOptions.RemoveEmptyEntries));
}
