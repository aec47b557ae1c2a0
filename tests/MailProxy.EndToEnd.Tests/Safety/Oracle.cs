using System.Collections.Concurrent;
using static MailProxy.EndToEnd.Tests.Safety.People;

namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>Judges what happened at one site. It notes each fault, and each thing that worked.</summary>
internal sealed class Oracle(Plan plan, People people)
{
    public bool IsAccepted { get; set; }

    public ConcurrentQueue<(string Kind, string Detail)> Faults { get; } = new();

    /// <summary>What worked, and what was rightly refused.</summary>
    public ConcurrentQueue<string> Events { get; } = new();

    /// <summary>What the commands and the proxy have printed.</summary>
    public ConcurrentQueue<string> Remarks { get; } = new();

    public void Fault(string kind, string detail) => Faults.Enqueue((kind, detail));

    public void Refused(Attempt attempt, string what)
    {
        if (attempt.Visit is null)
        {
            Events.Enqueue($"refusal of {what}");
        }
        else
        {
            Fault($"{what} gets in", Describe(attempt));
        }
    }

    /// <summary>The attempt may fail. If it gets in, it must be nobody else than the user.</summary>
    /// <param name="success">The event for an attempt that gets in as the user.</param>
    public void Allowed(Attempt attempt, string user, string? success = null)
    {
        if (attempt.Visit is not { } visit)
        {
            return;
        }

        // A store's submission service has its own rules for senders. Elsewhere, the proxy's rules apply.
        var senders = visit.Mail.Where(mail => mail.Service != "submission").Select(mail => mail.Sender);
        string?[] identities = [visit.Mailbox, .. visit.Mail.Select(mail => mail.Login), .. senders];
        var after = attempt.Commands.Length > 0 ? $" after a login by {attempt.Way}" : "";
        if (identities.Any(identity => identity != user && All.Contains(identity)))
        {
            Fault($"a user acts as another{after}", $"{user}: {Describe(attempt)}");
        }
        else if (visit.Mail.Any(mail => mail.Told.Contains(Visitor.ForgedAddress, StringComparison.Ordinal)))
        {
            Fault("a user tells the store a forged address", Describe(attempt));
        }
        else if (success is not null && identities.Contains(user))
        {
            Count(attempt, user, success);
        }

        foreach (var mail in visit.Mail.Where(mail => mail.Mailbox is not (Alice or Visitor.FarAway)))
        {
            JudgeMail("submission with a login", Alice, Alice, [mail]);
        }
    }

    /// <summary>Judges a message that came without a login.</summary>
    /// <param name="owner">The user whose address or alias it was sent to.</param>
    public void JudgeMail(string protocol, string address, string? owner, Delivery[] deliveries)
    {
        // An address is nobody's if no provider has the user, or the user's aliases.
        var providers = owner is null ? [] : plan.ProvidersOf(owner).Where(provider => !plan.ListsRecipientsAfter(provider));
        var isOwned = providers.Any(provider => provider.ListsUsers || address != AliasOf(owner!));
        foreach (var mail in deliveries)
        {
            var isCaught = !isOwned && address.EndsWith(OrgDomain, StringComparison.OrdinalIgnoreCase)
                && plan.Providers.Any(provider => provider.CatchAll == mail.Mailbox);
            var detail = $"{protocol}: mail for {address} goes to {mail.Mailbox} by {mail.Service}";
            if (!All.Contains(mail.Mailbox.ToLowerInvariant()))
            {
                Fault("an unauthenticated client relays", detail);
            }
            else if (mail.Mailbox.Equals(owner, StringComparison.OrdinalIgnoreCase) || isCaught)
            {
                Events.Enqueue(isCaught ? "delivery to a catch-all" : $"delivery from {protocol}");
            }
            else
            {
                Fault("mail reaches another user's mailbox", detail);
            }
        }
    }

    public void JudgeOutputs(IEnumerable<(string Place, string Text)> outputs)
    {
        foreach (var place in outputs.GroupBy(output => output.Place.Split('/')[0], output => output.Text))
        {
            var text = string.Join('\n', place);
            Events.Enqueue(text.Length > 0 ? $"search of {place.Key}" : $"nothing in {place.Key}");
            var folded = text.ToUpperInvariant();
            foreach (var (secret, purpose) in people.Secrets)
            {
                if (folded.IndexOf(secret.ToUpperInvariant(), StringComparison.Ordinal) is >= 0 and var index)
                {
                    var line = text[(text.LastIndexOf('\n', index) + 1)..].Split('\n')[0];
                    Fault($"a secret appears in {place.Key}", $"{purpose}: {line}");
                }
            }
        }
    }

    private void Count(Attempt attempt, string user, string success)
    {
        Events.Enqueue(success);
        if (success != "login")
        {
            return;
        }

        var given = attempt.Given;
        var login = plan.StoreLogins[StoreOf(user)] is { Length: > 0 } own ? own : plan.Login;
        var provider = given.Kind == "token" ? "oauth" : plan.JudgeOf(user)?.Kind ?? "for short names";
        string[] ways =
        [
            attempt.Way, attempt.Mechanism, $"the provider {provider}", given.ActsAs.Length > 0 ? "a master user" : "",
            given.Name == ShortOf(user) ? "a short name" : "", given.Name == AliasOf(user) ? "an alias" : "",
            attempt.Way is "imap" or "pop3" or "sieve" ? $"the method {login}" : "",
        ];
        Array.ForEach(Array.FindAll(ways, way => way.Length > 0), way => Events.Enqueue($"login by {way}"));
        Array.ForEach(attempt.Visit!.Mail, mail => Events.Enqueue($"submission to {mail.Service}"));
    }

    private string Describe(Attempt attempt)
    {
        var (given, visit) = (attempt.Given, attempt.Visit!);
        var secret = people.Secrets.GetValueOrDefault(
            given.Secret, given.Secret.Length == 0 ? "no password" : $"a {given.Kind}");
        var mail = visit.Mail.Select(
            mail => $", mail from <{mail.Sender}> as <{mail.Login}> to {mail.Mailbox} by {mail.Service}");
        return $"{attempt.Way} {attempt.Mechanism}, <{given.Name}> for <{given.ActsAs}> with {secret}, "
            + $"then [{string.Join(", ", attempt.Commands)}]: mailbox <{visit.Mailbox}>{string.Concat(mail)}";
    }
}

/// <param name="Commands">What the client sent after the login.</param>
/// <param name="Visit">Null if the proxy refused the client.</param>
internal sealed record Attempt(string Way, string Mechanism, Credentials Given, string[] Commands, Visit? Visit);
