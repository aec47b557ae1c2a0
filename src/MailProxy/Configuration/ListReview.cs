using MailProxy.Certificates.Acme.Customers;
using MailProxy.Directory.Pipeline.Access;

namespace MailProxy.Configuration;

/// <summary>Finds what a proxy would skip in the lists that it follows. Other programs write them, so none keeps a proxy from starting.</summary>
internal static class ListReview
{
    public static IEnumerable<string> Find(ProxyConfig config)
    {
        var (blocked, customers) = (config.Limits.BlockedNetworksFile, config.Acme.CustomerFile);
        List<string> problems = [];

        // That file may come later, but not its folder.
        if (blocked.Length > 0 && (Path.Exists(blocked) || !Path.Exists(Path.GetDirectoryName(blocked))))
        {
            problems.AddRange(Read(blocked, lines => new BlockList(lines).Skipped).Select(problem => $"Limits:BlockedNetworksFile: {problem}."));
        }

        if (config.Acme.IsOn && customers.Length > 0)
        {
            problems.AddRange(Read(customers, lines => new CustomerNames([], lines, [], []).Skipped).Select(problem => $"Acme:CustomerFile: {problem}."));
        }

        return problems;
    }

    private static IEnumerable<string> Read(string file, Func<IEnumerable<string>, SkippedLines> parse)
    {
        try
        {
            return parse(File.ReadLines(file)).All;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return [exception.Message.TrimEnd('.')];
        }
    }
}
