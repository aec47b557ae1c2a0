namespace MailProxy.Certificates.Acme.Customers;

/// <summary>Decides when a customer needs an order, and for which names.</summary>
internal static class CustomerSchedule
{
    /// <summary>
    /// Without the CA's advice, each customer has a time of its own between a half and a third of the lifetime before the end. Certificates that were ordered
    /// together are so renewed over many days.
    /// </summary>
    public static DateTimeOffset DueOf(CustomerState state, DateTimeOffset? advised)
    {
        var lifetime = state.ValidUntil - state.ValidFrom;
        if (advised is { } asked)
        {
            return new[] { LastChanceOf(state), new[] { asked, state.Received + AcmeRenewal.AdviceRest }.Max() }.Min();
        }

        var share = CustomerState.HashOf(state.Customer) / (double)ulong.MaxValue;
        var spread = state.ValidUntil - (lifetime / 3) - (lifetime / 6 * share);

        // A wrong clock on this machine must not cause one renewal after the other.
        return new[] { spread, state.Received + (lifetime / 3) }.Max();
    }

    /// <summary>Returns the names to order, which may be none.</summary>
    /// <param name="leading">Those of the wanted names that lead to this cluster.</param>
    public static IReadOnlyList<string> NamesToOrder(
        CustomerState state, IReadOnlyList<string> wanted, IReadOnlyList<string> leading, bool isDue, DateTimeOffset now)
    {
        List<string> served = state.IsValidAt(now) ? [.. state.Names.Intersect(wanted)] : [];
        if (!isDue && !leading.Except(served).Any())
        {
            return [];
        }

        // A fault of the DNS may pass. So a name that works is given up only when the others need their renewal.
        if (served.Except(leading).Any() && now < LastChanceOf(state))
        {
            return [];
        }

        // A new name that the CA refuses must not keep the others from their renewal.
        return isDue && state.Failures > 0 && served.Intersect(leading).ToList() is [_, ..] proven ? proven : leading;
    }

    private static DateTimeOffset LastChanceOf(CustomerState state) => state.ValidUntil - ((state.ValidUntil - state.ValidFrom) / 6);
}
