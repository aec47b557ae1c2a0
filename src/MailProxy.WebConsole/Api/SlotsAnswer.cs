namespace MailProxy.WebConsole.Api;

/// <summary>The answer of <c>GET /slots</c>.</summary>
public sealed record SlotsAnswer(int Count, int Epoch, IReadOnlyList<SlotShare>? Stores);

/// <param name="Share">The store's fraction of all slots (groups of users), from 0 to 1.</param>
/// <param name="Ranges">The store's slots as text, such as <c>0-99, 200-299</c>.</param>
public sealed record SlotShare(string Store, int Slots, double Share, double Weight, string Ranges);
