namespace MailProxy.Moves.Locating;

/// <summary>One store's part in the search for everybody: its list of users in <see cref="NameOrder"/>, read page by page.</summary>
internal sealed class StoreList(MoveContext context, StoreNode store)
{
    private readonly Queue<(string User, StoreMail? Mail)> _page = [];
    private HashSet<string>? _names;
    private string? _next = "";

    public StoreNode Store => store;

    /// <summary>True if the list tells what the store has. Otherwise the store must be asked about each user that it may have.</summary>
    public bool TellsMail => StoreKinds.Of(store) == StoreKind.Reference;

    /// <summary>False if the store may have users whom it does not list.</summary>
    public bool IsComplete { get; private set; } = true;

    /// <summary>Once the store has failed, this stands for its answer about each further user.</summary>
    public StoreMail? Silence { get; set; }

    /// <summary>Returns the next name, or null at the end.</summary>
    public async ValueTask<string?> PeekAsync(CancellationToken stop)
    {
        while (_page.Count == 0 && _next is { } after && Silence is null)
        {
            try
            {
                _next = TellsMail ? await ReadPageAsync(after, stop) : await ReadForeignAsync(stop);
            }
            catch (MoveException exception)
            {
                Silence = new(store.Id) { Doubt = exception.Message };
            }
        }

        return _page.Count == 0 ? null : _page.Peek().User;
    }

    /// <summary>Removes the next name. Returns what the store has of that user, or null if it must be asked.</summary>
    public StoreMail? Take() => _page.Dequeue().Mail;

    /// <summary>True if a store that is no reference store may have this user under another name than the canonical one.</summary>
    public bool MayHave(Look look) =>
        !IsComplete || (_names is not null && (_names.Contains(look.Login) || _names.Contains(look.Login.Split('@')[0])));

    private async Task<string?> ReadPageAsync(string after, CancellationToken stop)
    {
        var page = await context.Clients.AskAsync(store, client => client.ListHoldingsAsync(after, stop));
        foreach (var holding in page.Users)
        {
            _page.Enqueue((holding.User, ReferenceLooks.Of(store.Id, holding)));
        }

        return page.Next;
    }

    private async Task<string?> ReadForeignAsync(CancellationToken stop)
    {
        var survey = await context.Foreign.SurveyAsync(context, store, stop);
        IsComplete = survey?.IsComplete == true;
        _names = [.. survey?.Names ?? []];
        foreach (var name in _names.Order(NameOrder.Instance))
        {
            _page.Enqueue((name, null));
        }

        return null;
    }
}
