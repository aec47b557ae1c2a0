using System.Runtime.CompilerServices;

namespace MailProxy.Store.Imap.Search;

/// <summary>
/// A message that is compared with the conditions of a search. The message's header and text are read when a condition first needs them. Texts are compared in
/// the form that <see cref="CanonicalDecomposition"/> makes, and search terms must already have this form.
/// </summary>
internal sealed class SearchTarget(SearchWindow window, CancellationToken cancellationToken) : IAsyncDisposable
{
    private Stream? _content;
    private HeaderList? _header;
    private SearchedTexts? _texts;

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
        (Position, Entry, _content, _header, _texts) = (position, window.Selected[window.Indexes[position]], null, null, null);
        return content?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    /// <summary>Returns the message's header. The header is empty if the message has none or is gone.</summary>
    public async ValueTask<HeaderList> HeaderAsync()
    {
        if (_header is null && await OpenAsync() is { } content)
        {
            try
            {
                _header = new MimeParser(MimeCharsets.Options, content, MimeFormat.Entity).ParseHeaders(cancellationToken);
            }
            catch (Exception exception) when (exception is FormatException or EndOfStreamException)
            {
                // The header cannot be parsed, so it counts as empty. BodyContainsAsync then searches the whole message as text.
                _header = null;
            }
        }

        return _header ??= [];
    }

    /// <summary>
    /// Searches text parts, headers of forwarded messages, and file names. Case is ignored. A message that cannot be parsed is searched as one text.
    /// </summary>
    public async ValueTask<bool> BodyContainsAsync(string text) => AnyContains((await TextsAsync()).Contents, text);

    /// <summary>Searches the decoded header fields of the message and of its parts. Case is ignored.</summary>
    public async ValueTask<bool> FieldsContainAsync(string text) =>
        AnyContains((await HeaderAsync()).Select(SearchedTexts.FieldText), text) || AnyContains((await TextsAsync()).Fields, text);

    public ValueTask DisposeAsync() => _content?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static bool AnyContains(IEnumerable<string> texts, string text) => texts.Any(one => one.Contains(text, StringComparison.OrdinalIgnoreCase));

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
