namespace MailProxy.Routing;

/// <summary>The pins of one proxy, for the commands that remove needless ones (docs/pins.md).</summary>
public sealed class ProxyPins
{
    /// <summary>The number of pins at which operators are warned. A million are tested, and take 2 GB in Consul.</summary>
    public const int Many = 500_000;

    /// <summary>From this number of pins on, commands tell the proxies which pin they have written.</summary>
    public const int Announced = 10_000;

    private readonly Router _router;
    private bool _isWarned;

    internal ProxyPins(Router router) => _router = router;

    public int Count => _router.View.Pins.Count;

    /// <summary>The names of the pins, in lower case. One in an international domain comes in both forms.</summary>
    public IEnumerable<string> Names => _router.View.Pins.Keys;

    /// <summary>True if this proxy has a pin for the user that names this store and nothing else.</summary>
    public bool IsPlain(string user, string store) => _router.View.Pins.GetValueOrDefault(user) == new Pin(store);

    public string? StoreWithoutPin(string user, string? home) => _router.StoreWithoutPin(user, home);

    /// <summary>For the next minutes, routes the user by this home instead of an older one that a waiting login may have.</summary>
    public void Confirm(string user, string? home, string store) => _router.Homes.Add(user, home, store);

    /// <summary>Sets who learns that pins have gone, before the other rules apply to their users. The argument has each pin's store, by user.</summary>
    public void BeforeRemoval(Action<IReadOnlyDictionary<string, string>> tell) => _router.Unpinning = tell;

    internal void WarnIfMany(ILogger logger) => _router.Changed += _ =>
    {
        // The gap keeps a count near the limit from filling the log.
        var count = Count;
        if ((count >= Many || count < Many * 9 / 10) && Interlocked.Exchange(ref _isWarned, count >= Many) is false && count >= Many)
        {
            logger.LogWarning("There are {Count} pins, which take much memory in Consul and in each proxy. See 'mailproxy pins prune'", count);
        }
    };
}
