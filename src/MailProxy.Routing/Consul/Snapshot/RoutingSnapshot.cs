namespace MailProxy.Routing.Consul.Snapshot;

/// <summary>The routes that are saved on disk. The saved routes have the format of Consul's answers, so that the same code can read both.</summary>
internal sealed record RoutingSnapshot
{
    /// <summary>The version of the file's layout. Files with another layout are not read.</summary>
    public const int CurrentLayout = 1;

    public int Layout { get; init; } = CurrentLayout;

    public string Prefix { get; init => field = value ?? ""; } = "";

    public string StoreService { get; init => field = value ?? ""; } = "";

    public string Datacenter { get; init => field = value ?? ""; } = "";

    /// <summary>The time at which Consul last confirmed all of these routes.</summary>
    public DateTimeOffset ConfirmedAt { get; init; }

    /// <summary>The values in Consul, by kind (<c>pins</c>, <c>domains</c> or <c>stores</c>) and then by key.</summary>
    public Dictionary<string, Dictionary<string, string>> Maps { get; init => field = value ?? []; } = [];

    /// <summary>The reasons why values in Consul cannot be read, by kind and then by key.</summary>
    public Dictionary<string, Dictionary<string, string>> Unreadable { get; init => field = value ?? []; } = [];

    /// <summary>The <see cref="RewindCheck.Newest"/> of each kind.</summary>
    public Dictionary<string, ulong> Indexes { get; init => field = value ?? []; } = [];

    /// <summary>See <see cref="RouteLoss.Mark"/>.</summary>
    public string? Origin { get; init; }

    /// <summary>The slot table, or null if there was none.</summary>
    public string? Slots { get; set; }

    public List<ServiceHealth> Stores { get; set => field = value ?? []; } = [];
}
