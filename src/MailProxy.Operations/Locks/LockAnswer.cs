using MailProxy.MoveApi;
using MailProxy.Routing.Rules;

namespace MailProxy.Operations.Locks;

/// <param name="User">A user's name, or <c>@domain</c>.</param>
/// <param name="IsChanged">False if the user was in this state already.</param>
/// <param name="Confirmed">The proxies that are known to apply it.</param>
public sealed record LockAnswer(string User, bool IsLocked, bool IsChanged, IReadOnlyList<string> Confirmed, IReadOnlyList<UnansweredProxy> Unanswered)
    : Answer
{
    /// <summary>True if the directory says that it has no such user or domain.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>After an unlock: a lock that still applies, that of the user's domain or of another form of the name. Otherwise null.</summary>
    public string? StillLockedBy { get; init; }

    /// <summary>Why the change is not in Consul, so that only the proxies in <see cref="Confirmed"/> have it. Otherwise null.</summary>
    public string? NotInConsul { get; init; }

    internal override bool IsGood => !(IsLocked && IsUnknown) && StillLockedBy is null && NotInConsul is null;

    internal override Outcome Outcome => IsGood || (NotInConsul is not null && Confirmed.Count == 0) ? base.Outcome : Outcome.DoneWithWarning;

    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    private string Whom => LockNames.IsDomain(User) ? $"The domain {User[1..]}" : User;

    /// <summary>The words of the command that ends a lock.</summary>
    internal static string UnlockCommandOf(string name) =>
        LockNames.IsDomain(name) ? $"domain unlock {ShellWord.Of(name[1..])}" : $"user unlock {ShellWord.Of(name)}";

    internal override string ToText()
    {
        var confirmed = Confirmed.Count == 0 ? "No proxy has confirmed it." : $"Confirmed by {string.Join(", ", Confirmed)}.";
        var repeat = NotInConsul is null ? "" : $" Consul does not have the change, so repeat the command when Consul is back: {NotInConsul}";
        return ControlCharacters.Escape($"{(IsLocked ? LockHeadline() : UnlockHeadline())} {confirmed}{repeat}");
    }

    private string LockHeadline()
    {
        if (IsUnknown)
        {
            return $"The directory does not know {User.TrimStart('@')}, so this lock stops only sessions that still have that name. "
                + $"If the name is misspelt, lock the right one, and run: mailproxy {UnlockCommandOf(User)}.";
        }

        if (Unanswered.Count > 0)
        {
            return $"{Whom} may still log in and send at {string.Join(", ", Unanswered.Select(proxy => proxy.Node))}.";
        }

        var namesakes = User.Contains('@', StringComparison.Ordinal) ? "" : $" The lock also covers {User}@ in each domain.";
        return $"{Whom} {(IsChanged ? "is locked" : "was locked already")}: no logins, no sending, and sessions end. Mail still arrives.{namesakes}";
    }

    private string UnlockHeadline()
    {
        if (StillLockedBy is { } other)
        {
            var how = LockNames.IsDomain(other) ? "with its domain" : $"as {other}";
            return $"{User} has no lock of its own, but is still locked {how}: mailproxy {UnlockCommandOf(other)}.";
        }

        if (Unanswered.Count > 0)
        {
            return $"{Whom} may still be locked at {string.Join(", ", Unanswered.Select(proxy => proxy.Node))}.";
        }

        return IsChanged ? $"{Whom} is no longer locked." : $"{Whom} was not locked.";
    }
}
