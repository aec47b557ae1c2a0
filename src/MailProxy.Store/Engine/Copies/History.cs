namespace MailProxy.Store.Engine.Copies;

/// <summary>
/// What the mail of a pair has been through. The history is written with each change and copied with it, so it is as old as the data, whatever Consul says.
/// Only one process ever writes in a term. So two histories are the same up to the last term that they share, as far as both got in it.
/// </summary>
/// <param name="Terms">The latest terms, oldest first.</param>
/// <param name="Position">The number of commit groups that have changed users' mail, in all terms.</param>
/// <param name="Time">Unix time of the last of these groups.</param>
internal sealed record History(ImmutableList<Term> Terms, ulong Position, long Time)
{
    // Two copies that share none of these terms are compared message by message.
    private const int MostTerms = 256;

    /// <summary>Returns null if the store has never been part of a pair.</summary>
    public static History? Read(StoreDatabase database) =>
        database.Get(StoreTable.Default, StoreKeys.Position) is { } position && database.Get(StoreTable.Default, StoreKeys.Terms) is { } terms
            ? new(
                JsonSerializer.Deserialize(terms, RepairJson.Default.ImmutableListTerm)!, BinaryPrimitives.ReadUInt64LittleEndian(position),
                BinaryPrimitives.ReadInt64LittleEndian(position.AsSpan(sizeof(ulong))))
            : null;

    /// <summary>Returns this history with a new term at its end.</summary>
    /// <param name="firstLink">No link that is made from now on has a lower number.</param>
    public History With(ulong number, ulong firstLink, TermKind kind = TermKind.Plain) => this with
    {
        Terms = Terms.RemoveRange(0, Math.Max(0, Terms.Count + 1 - MostTerms))
            .Add(new(RandomNumberGenerator.GetHexString(16, lowercase: true), number, Position, Time, firstLink, kind)),
    };

    public (byte[] Key, byte[] Value) TermsRow() => (StoreKeys.Terms, JsonSerializer.SerializeToUtf8Bytes(Terms, RepairJson.Default.ImmutableListTerm));

    public (byte[] Key, byte[] Value) PositionRow() => (StoreKeys.Position, [.. StoreKeys.ValueOf(Position), .. StoreKeys.ValueOf((ulong)Time)]);

    /// <summary>True if this history has got at least as far as a position in a term.</summary>
    public bool Reaches(string term, ulong position) => Terms.FindIndex(one => one.Id == term) is >= 0 and var index && EndOf(index) >= position;

    /// <summary>Returns what this history has that another one lacks. Returns null if the two share no term.</summary>
    public Branch? Beyond(History other)
    {
        var shared = other.Terms.Select(term => term.Id).ToHashSet(StringComparer.Ordinal);
        if (Terms.FindLastIndex(term => shared.Contains(term.Id)) is not (>= 0 and var own))
        {
            return null;
        }

        var theirs = other.Terms.FindIndex(term => term.Id == Terms[own].Id);
        var parted = Math.Min(EndOf(own), other.EndOf(theirs));
        var (ownNext, theirNext) = (Terms.ElementAtOrDefault(own + 1), other.Terms.ElementAtOrDefault(theirs + 1));
        return new(
            parted,
            ((Term?[])[ownNext, theirNext]).Where(term => term?.From == parted).MinBy(term => term!.FirstLink),
            Position - parted,
            Position - (theirNext?.Kind == TermKind.Takeover ? EndOf(own) : parted),
            Terms.RemoveRange(0, own + 1));
    }

    private ulong EndOf(int term) => term + 1 < Terms.Count ? Terms[term + 1].From : Position;
}

/// <summary>A stretch of a history in which one process wrote.</summary>
/// <param name="Id">A random id. Numbers can repeat, because Consul and disks can go back in time.</param>
/// <param name="Number">The term's number in the pair's record.</param>
/// <param name="From">The history's position when the term began.</param>
/// <param name="Time">Unix time at which that position was reached.</param>
/// <param name="FirstLink">Links that were made in this term or later have at least this number.</param>
internal sealed record Term(string Id, ulong Number, ulong From, long Time, ulong FirstLink, TermKind Kind);

internal enum TermKind
{
    Plain,

    /// <summary>The standby was following when the serving node went away. What that node wrote beyond this point, it did not acknowledge.</summary>
    Takeover,

    /// <summary>An operator has chosen these data.</summary>
    Promoted,

    /// <summary>A repair has changed the data, which may lack something from earlier terms.</summary>
    Repaired,

    /// <summary>The first term of a folder that had mail, when Consul did not say that this mail was the newest.</summary>
    Unvouched,
}

/// <summary>The part of a history after it has parted from another one.</summary>
/// <param name="Parted">The last position that both have.</param>
/// <param name="Next">A term that either history began at that position, or null if there is none.</param>
/// <param name="Writes">The number of commit groups since then.</param>
/// <param name="Acknowledged">Those of them that may have been acknowledged.</param>
/// <param name="Terms">The terms that only this history has.</param>
internal sealed record Branch(ulong Parted, Term? Next, ulong Writes, ulong Acknowledged, IReadOnlyList<Term> Terms)
{
    public bool Has(TermKind kind) => Terms.Any(term => term.Kind == kind);
}
