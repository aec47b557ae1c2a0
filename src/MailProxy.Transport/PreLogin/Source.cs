namespace MailProxy.Transport.PreLogin;

/// <summary>The connections of one client network on all listeners, or a single connection whose client is not known.</summary>
internal sealed class Source
{
    /// <summary>One login or one small message takes less.</summary>
    public const long OrdinaryBytes = 200 * 1024;

    /// <summary>Even a login with a long chain of certificates takes less.</summary>
    public const long MostOfOneLogin = 4 * OrdinaryBytes;

    /// <summary>The oldest comes first.</summary>
    public LinkedList<PreLoginCharge> Connections { get; } = new();

    public PreLoginCharge Oldest => Connections.First!.Value;

    public long Bytes { get; set; }

    public int Evictions { get; set; }

    public bool IsOrdinary => Bytes <= OrdinaryBytes;

    /// <summary>True if the source holds more than any single login, or more than usual after it has lost a connection.</summary>
    public bool IsFlooding => Bytes > MostOfOneLogin || (!IsOrdinary && Evictions > 0);

    /// <summary>The source with the lowest rank loses a connection first.</summary>
    public (long NegatedBytes, int NegatedEvictions, long OldestNumber) Rank { get; set; }
}
