using Npgsql;

namespace MailProxy.Store.Engine.Postgres;

/// <summary>
/// Knows whether PostgreSQL's synchronous standby has all commits of the store. If a commit's wait for the standby is ended, the commit stays on the primary,
/// and PostgreSQL reports success. The standby then counts as behind until a later commit has waited to the end.
/// </summary>
/// <remarks>
/// The senders of such a commit's messages hear a temporary error and send them again. To recognise these repeats also after a restart, each commit lists its
/// deliveries in the row <c>unanswered</c> of the table <c>default</c>. The list is emptied when the standby has the commit, before anybody is answered.
/// </remarks>
internal sealed class SynchronousStandby(PostgresWriter writer, string table)
{
    /// <summary>An SQL condition that is true if the server is set up for synchronous replication.</summary>
    public const string IsConfigured = "current_setting('synchronous_standby_names') <> ''";

    public static readonly byte[] Key = "unanswered"u8.ToArray();

    private volatile bool _isBehind;
    private IReadOnlyList<UserDelivery> _next = [];

    /// <summary>Raised when the standby is not behind any more.</summary>
    public event Action? CaughtUp;

    /// <summary>True if the primary may have commits that the standby lacks.</summary>
    public bool IsBehind => _isBehind;

    /// <summary>False if the wait of the last commit group was ended.</summary>
    public bool HasLastGroup { get; private set; } = true;

    /// <summary>The deliveries that are stored, although their senders heard no success. The next commit group records that they will be repeated.</summary>
    public IReadOnlyList<UserDelivery> Unanswered { get; private set; } = [];

    /// <summary>Takes over from the last run, which may have ended while a commit was waiting.</summary>
    /// <param name="row">The value of the row <c>unanswered</c>.</param>
    public void Start(byte[]? row)
    {
        Unanswered = Read(row ?? []);
        _isBehind = writer.Run(connection =>
        {
            using var command = new NpgsqlCommand($"SELECT {IsConfigured}", connection);
            return command.ExecuteScalar() is true;
        });
        Probe();
        writer.EachSecond = Probe;
    }

    /// <summary>Names the deliveries of the commit group that is written next.</summary>
    public void Expect(IReadOnlyList<UserDelivery> deliveries) => _next = [.. deliveries];

    /// <summary>Commits a group.</summary>
    /// <param name="send">Sends the group with the given row. Returns true if the server is set up for synchronous replication.</param>
    public void CommitGroup(Func<NpgsqlConnection, UnansweredRow?, bool> send) => writer.Run(connection =>
    {
        var row = _next.Count + Unanswered.Count == 0 ? null : new UnansweredRow(Write(_next), ReplacesList: Unanswered.Count > 0);
        var isListed = (send(connection, row) || row is { ReplacesList: true }) && _next.Count > 0;
        HasLastGroup = !writer.WasWaitEnded;
        Unanswered = HasLastGroup ? [] : _next;
        _next = [];
        _isBehind |= !HasLastGroup;
        if (HasLastGroup && isListed)
        {
            Put(connection, [], "WHERE set_config('synchronous_commit', 'off', true) = 'off'");
        }

        return true;
    });

    /// <summary>Makes a commit that is not a group's.</summary>
    public void Commit(Action<NpgsqlConnection> send) => writer.Run(connection =>
    {
        send(connection);
        return _isBehind |= writer.WasWaitEnded;
    });

    // The standby receives commits in their order. So if it has this one, it has all earlier ones. Only a commit that writes waits for the standby.
    private void Probe()
    {
        if (_isBehind && writer.Run(connection =>
        {
            Put(connection, Write(Unanswered), "");
            return !(_isBehind = writer.WasWaitEnded);
        }))
        {
            CaughtUp?.Invoke();
        }
    }

    private void Put(NpgsqlConnection connection, byte[] value, string condition)
    {
        using var command = new NpgsqlCommand($"INSERT INTO {table} SELECT $1, $2 {condition} ON CONFLICT (k) DO UPDATE SET v = excluded.v", connection);
        command.Parameters.AddWithValue(Key);
        command.Parameters.AddWithValue(value);
        command.ExecuteNonQuery();
    }

    private static byte[] Write(IReadOnlyList<UserDelivery> deliveries)
    {
        using var row = new MemoryStream();
        using var fields = new BinaryWriter(row);
        foreach (var (user, id) in deliveries)
        {
            fields.Write(user);
            fields.Write(id.Digest);
            fields.Write(id.Attempt);
        }

        return row.ToArray();
    }

    private static List<UserDelivery> Read(byte[] row)
    {
        using var fields = new BinaryReader(new MemoryStream(row));
        List<UserDelivery> deliveries = [];
        while (fields.BaseStream.Position < row.Length)
        {
            deliveries.Add(new(fields.ReadString(), new(fields.ReadBytes(RecentDeliveryKeys.DigestOctets), fields.ReadString())));
        }

        return deliveries;
    }
}

/// <summary>A new value of the row <c>unanswered</c>.</summary>
/// <param name="ReplacesList">True if the row must be written even without synchronous replication, because it lists earlier deliveries.</param>
internal sealed record UnansweredRow(byte[] Value, bool ReplacesList);
