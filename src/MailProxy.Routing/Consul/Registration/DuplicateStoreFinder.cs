namespace MailProxy.Routing.Consul.Registration;

/// <summary>
/// Finds another process that uses the same store id at another address, for example because a configuration was copied. Proxies would treat both processes as
/// one store, and each process would get only a part of the mail. Old registrations are ignored if nothing answers at their address. The two nodes of an
/// active/standby pair are not duplicates: they decide between themselves which one is active.
/// </summary>
internal sealed class DuplicateStoreFinder(IConsulClient consul, string serviceName, StoreRegistrationOptions own, IGreetingProbe probe)
{
    /// <summary>Returns a message for the operator, or null if no other process uses the store id.</summary>
    /// <param name="isRegistered">
    /// True if this store is already registered. A duplicate that registered after this store is then ignored, because the later process is the one that must
    /// stop.
    /// </param>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public async Task<string?> FindAsync(bool isRegistered, CancellationToken cancellationToken)
    {
        var listed = (await consul.Health.ServiceAsync(serviceName, default, cancellationToken)).Value;
        var problems = new HashSet<string>();
        var instances = listed.Select(said => (Said: said, Read: StoreInstanceReader.Read(said, null, problems))).Where(one => one.Read is not null).ToList();
        var mine = instances.Find(one => one.Read!.Id == own.StoreId && IsAt(one.Read, own.Address, own.Ports.Values));
        foreach (var (said, other) in instances)
        {
            if (other!.Id != own.StoreId || said == mine.Said || (other.Term > 0 && own.Term > 0) || (isRegistered && IsLater(said, mine.Said))
                || IsOutdated(other, instances.Select(one => one.Read!)))
            {
                continue;
            }

            if (await AnswersAsync(other, cancellationToken) is { } port)
            {
                return Text(other, port);
            }
        }

        return null;
    }

    private static bool IsAt(StoreInstance instance, string address, IEnumerable<int> ports) =>
        instance.Address.Equals(address, StringComparison.OrdinalIgnoreCase) && instance.Ports.Values.Intersect(ports).Any();

    private static bool IsLater(ServiceHealth other, ServiceHealth? mine) => mine is not null && other.Service.CreateIndex > mine.Service.CreateIndex;

    // Returns true if the address of an old registration has been taken over by another store. The old registration is then ignored, because a test of its
    // address would reach the other store.
    private static bool IsOutdated(StoreInstance old, IEnumerable<StoreInstance> all) =>
        old.IsOut && all.Any(one => one.Id != old.Id && !one.IsOut && IsAt(one, old.Address, old.Ports.Values));

    private async Task<int?> AnswersAsync(StoreInstance other, CancellationToken cancellationToken)
    {
        // The HTTP port is left out, because HTTP servers send no greeting. Every store also has a mail port, which can be tested.
        var ports = other.Ports.Where(port => port.Key != StoreService.Http).ToList();
        var answers = await Task.WhenAll(ports.Select(port => probe.AnswersAsync(
            other.Address, port.Value, other.Tls == StoreTlsMode.Implicit || port.Key is StoreService.Imaps or StoreService.Pop3s, cancellationToken)));
        return ports.Where((_, index) => answers[index]).Select(port => (int?)port.Value).FirstOrDefault();
    }

    private string Text(StoreInstance other, int port) => string.Create(
        CultureInfo.InvariantCulture,
        $"another process answers as {own.StoreId} at {other.Address}:{port} (Consul node {PrintableText.Of(other.Node)}). Proxies would give each of the two a part of the mail. Give this store a Node:Name of its own, or stop the other one. If that is not one of your stores, deregister {own.StoreId} at the Consul agent of {PrintableText.Of(other.Node)}.");
}
