namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>What becomes of a copy's message that the live store lacks.</summary>
/// <param name="Refusal">One of <see cref="MoveCauses"/> if nothing may be deleted. Otherwise null, and the message is set aside.</param>
internal readonly record struct Verdict(Absence Absence, string? Refusal = null)
{
    /// <summary>It cannot be set aside.</summary>
    public static Verdict Damaged => new(Absence.Unexplained, MoveCauses.Damaged);

    /// <summary>Nothing says that the live store ever had it.</summary>
    public static Verdict NotCopied => new(Absence.Unexplained, MoveCauses.NotCopied);

    /// <summary>It was copied, but the live mailbox does not continue the copy.</summary>
    public static Verdict Parted => new(Absence.Parted, MoveCauses.Parted);
}
