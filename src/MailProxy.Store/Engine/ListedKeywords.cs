namespace MailProxy.Store.Engine;

/// <summary>Remembers which keywords a mailbox's FLAGS responses have contained. The list is not saved to disk. Thread-safe.</summary>
public sealed class ListedKeywords
{
    /// <summary>The maximum number of keywords that FLAGS lists. Clients may use other keywords as well, because PERMANENTFLAGS has \*.</summary>
    public const int Limit = 200;

    private ImmutableList<string> _words = [];

    public IReadOnlyList<string> Words => _words;

    public void Add(string keyword) => ImmutableInterlocked.Update(
        ref _words, words => words.Count == Limit || words.Contains(keyword, StringComparer.OrdinalIgnoreCase) ? words : words.Add(keyword));
}
