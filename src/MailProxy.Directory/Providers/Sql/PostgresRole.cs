namespace MailProxy.Directory.Providers.Sql;

/// <summary>
/// Checks whether a PostgreSQL server has the configured role, such as primary. The check is repeated every ten seconds, because a standby can become the
/// primary at any time.
/// </summary>
internal sealed class PostgresRole(PostgresTarget target, TimeProvider time)
{
    /// <summary>How long the result of a role check is cached. Promoting a standby to primary takes longer than this.</summary>
    private static readonly TimeSpan Good = TimeSpan.FromSeconds(10);

    private long _askedAt;
    private volatile bool _isKnown;
    private volatile bool _suits;

    public async ValueTask<bool> SuitsAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        if (target == PostgresTarget.Any || (_isKnown && time.GetElapsedTime(Interlocked.Read(ref _askedAt)) < Good))
        {
            return target == PostgresTarget.Any || _suits;
        }

        await using var command = new NpgsqlCommand("SELECT pg_is_in_recovery(), current_setting('default_transaction_read_only') = 'on'", connection);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        var isStandby = await reader.ReadAsync(cancellationToken) && reader.GetBoolean(0);
        var isReadOnly = isStandby || reader.GetBoolean(1);
        _suits = target switch
        {
            PostgresTarget.Primary or PostgresTarget.PreferPrimary => !isStandby,
            PostgresTarget.Standby or PostgresTarget.PreferStandby => isStandby,
            PostgresTarget.ReadWrite => !isReadOnly,
            _ => isReadOnly,
        };
        Interlocked.Exchange(ref _askedAt, time.GetTimestamp());
        _isKnown = true;
        return _suits;
    }
}
