using System.Runtime.CompilerServices;

namespace MailProxy.Store.Imap.Search;

/// <summary>
/// A message that is compared with the conditions of a search. The message's header and text are read when a condition first needs them. Texts are compared in
/// the form that <see cref="CanonicalDecomposition"/> makes, as in <see cref="SearchTerm"/>.
/// </summary>
internal sealed class SearchTarget(SearchWindow window, CancellationToken cancellationToken) : IAsyncDisposable
{
    private Stream? _content;
    private MimeHeader? _header;
    private SearchedTexts? _texts;
    private ILookup<string, Lazy<string>>? _values;

    public CancellationToken Cancellation => cancellationToken;

    public SearchWindow Window => window;

    /// <summary>The message's position in its <see cref="SearchWindow"/>.</summary>
    public int Position { get; private set; }

    public MessageEntry Entry { get; private set; }

    /// <summary>True if the message is \Recent in this session.</summary>
    public bool IsRecent => window.Selected.IsRecent(Entry);

    /// <summary>
    /// Moves to another message of the <see cref="SearchWindow"/>. This object is reused for all messages, because a search may cover a million of them.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public ValueTask MoveToAsync(int position)
    {
        var content = _content;
        (Position, Entry, _content, _header, _texts, _values) = (position, window.Selected[window.Indexes[position]], null, null, null, null);
        return content?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    /// <summary>Returns the message's header. The header is empty if the message has none or is gone.</summary>
    public async ValueTask<MimeHeader> HeaderAsync() =>
        _header ??= await OpenAsync() is { } content ? MimeTreeReader.ReadHeader(content, cancellationToken).Header : new();

    /// <summary>Searches the header fields with this name. Each field is decoded once, however many conditions name it.</summary>
    public async ValueTask<bool> FieldContainsAsync(string name, SearchTerm term)
    {
        _values ??= (await HeaderAsync()).Fields.ToLookup(
            field => field.Name, field => new Lazy<string>(() => SearchTextKeys.Value(field)), StringComparer.OrdinalIgnoreCase);
        return _values[name].Any(value => term.IsIn(value.Value));
    }

    /// <summary>
    /// Searches text parts, headers of forwarded messages, and file names. Case is ignored. A message that cannot be parsed is searched as one text.
    /// </summary>
    public async ValueTask<bool> BodyContainsAsync(SearchTerm term) => (await TextsAsync()).Contents.Any(term.IsIn);

    /// <summary>Searches the decoded header fields of the message and of its parts. Case is ignored.</summary>
    public async ValueTask<bool> FieldsContainAsync(SearchTerm term) => (await TextsAsync()).Fields.Any(term.IsIn);

    public ValueTask DisposeAsync() => _content?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async ValueTask<Stream?> OpenAsync()
    {
        _content ??= await window.Selected.Mailbox.OpenContentAsync(Entry.Uid, cancellationToken);
        if (_content is null)
        {
            window.Selected.HasMissedMessage = true;
        }

        _content?.Position = 0;
        return _content;
    }

    private async ValueTask<SearchedTexts> TextsAsync() =>
        _texts ??= await OpenAsync() is { } content ? SearchedTexts.Read(content, cancellationToken) : new();
}
