namespace MailProxy.Certificates.Acme.Customers;

/// <summary>Reads <see cref="CustomerNames"/> again and again. A source that fails keeps what it gave last.</summary>
internal sealed class CustomerSources(AcmeNode node, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    // A large directory is kept busy for at most a hundredth of the time, and a server is asked at most once a minute.
    private const int RestFactor = 100;
    private static readonly TimeSpan ListingInterval = TimeSpan.FromMinutes(1);

    private string[] _lines = [];
    private IReadOnlyList<string> _domains = [];
    private string? _fileProblem;
    private string? _directoryProblem;
    private DateTimeOffset _readAt;
    private DateTimeOffset _listAt;

    public CustomerNames Names { get; private set; } = new([], [], [], []);

    public string? Problem => _fileProblem ?? _directoryProblem ?? (Names.Skipped.Summary is { } skipped ? $"Acme:CustomerFile: {skipped}" : null);

    /// <summary>False if a customer may be missing from <see cref="Names"/>.</summary>
    public bool IsComplete { get; private set; }

    /// <param name="asksDirectory">Only the proxy that orders needs the directory's domains.</param>
    /// <param name="isAsked">True to read all at once.</param>
    public async Task RefreshAsync(bool asksDirectory, bool isAsked, CancellationToken stop)
    {
        var now = time.GetUtcNow();
        var isListDue = asksDirectory && node.Acme.CustomerNames.Count > 0 && (isAsked || now >= _listAt);
        if (!isAsked && !isListDue && now < _readAt + Interval)
        {
            return;
        }

        _readAt = now;
        await ReadFileAsync(stop);
        if (isListDue)
        {
            var listing = await node.ListDomainsAsync(stop);
            _domains = listing.Names?.ToList() ?? _domains;
            _directoryProblem = listing.Problem is null ? null : $"the directory does not list its domains for Acme:CustomerNames: {listing.Problem}";
            _listAt = now + new[] { ListingInterval, (time.GetUtcNow() - now) * RestFactor }.Max();
        }
        else if (!asksDirectory)
        {
            (_domains, _directoryProblem, _listAt) = ([], null, default);
        }

        Names = new(node.Acme.NamesOr(node.HostName), _lines, node.Acme.CustomerNames, _domains);
        IsComplete = asksDirectory && Problem is null;
    }

    private async Task ReadFileAsync(CancellationToken stop)
    {
        if (node.Acme.CustomerFile.Length == 0)
        {
            return;
        }

        try
        {
            (_lines, _fileProblem) = (await File.ReadAllLinesAsync(node.Acme.CustomerFile, stop), null);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _fileProblem = $"Acme:CustomerFile cannot be read: {exception.Message.TrimEnd('.')}";
        }
    }
}
