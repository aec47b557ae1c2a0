namespace MailProxy.Store.Engine.State;

/// <summary>Tells sessions that something in a user's mail may have changed.</summary>
internal sealed class UserWatchers
{
    private ImmutableDictionary<string, ImmutableList<Action>> _watchers = ImmutableDictionary.Create<string, ImmutableList<Action>>(StringComparer.Ordinal);

    public void Add(string user, Action changed) =>
        ImmutableInterlocked.Update(ref _watchers, all => all.SetItem(user, all.GetValueOrDefault(user, []).Add(changed)));

    public void Remove(string user, Action changed) => ImmutableInterlocked.Update(
        ref _watchers, all => all.GetValueOrDefault(user, []).Remove(changed) is { IsEmpty: false } left ? all.SetItem(user, left) : all.Remove(user));

    public void Raise(IEnumerable<string> users)
    {
        var all = Volatile.Read(ref _watchers);
        foreach (var user in all.IsEmpty ? [] : users)
        {
            all.GetValueOrDefault(user)?.ForEach(changed => changed());
        }
    }
}
