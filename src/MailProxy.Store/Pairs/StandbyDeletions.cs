namespace MailProxy.Store.Pairs;

/// <summary>
/// Has the standby delete its copies of the set-aside files that an operator deletes at the serving node. Otherwise a
/// failover would bring them back. For a standby that is away, each leaves an empty file <c>NAME.deleted</c>.
/// </summary>
/// <param name="folder">The folder of <see cref="Engine.Moves.MovedAside"/>.</param>
internal sealed class StandbyDeletions(string folder)
{
    private const string Marker = ".deleted";

    private readonly Lock _gate = new();
    private PairWire? _wire;

    /// <summary>True for the name of a deleted file, and for that of its description.</summary>
    public bool Contains(string name) => File.Exists(MarkerOf(name));

    public void Add(string name)
    {
        lock (_gate)
        {
            File.WriteAllBytes(MarkerOf(name), []);
            Send(name);
        }
    }

    /// <summary>Call this when a standby has offered all its files. A marker that none of them needs is removed.</summary>
    public void Attach(PairWire wire, IEnumerable<string> offered)
    {
        lock (_gate)
        {
            _wire = wire;
            var deleted = offered.Where(Contains).ToList();
            deleted.ForEach(Send);
            var markers = Directory.Exists(folder) ? Directory.GetFiles(folder, "*" + Marker) : [];
            foreach (var needless in markers.Except(deleted.Select(MarkerOf)))
            {
                File.Delete(needless);
            }
        }
    }

    private string MarkerOf(string name) => Path.Combine(folder, Path.ChangeExtension(name, Marker));

    private void Send(string name) =>
        _wire?.Send(PairFrame.MovedDeleted, writer => PairWire.Write(writer, Encoding.UTF8.GetBytes(name)));
}
