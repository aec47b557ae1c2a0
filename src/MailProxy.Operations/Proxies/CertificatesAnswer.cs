using System.Text.Json.Serialization;
using MailProxy.Certificates;

namespace MailProxy.Operations.Proxies;

/// <summary>What each proxy serves to mail programs.</summary>
public sealed record CertificatesAnswer(IReadOnlyList<AdminCertificates> Proxies, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    /// <summary>Null if no proxy has settings for customers' certificates.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<CustomerLine>? Customers { get; init; }

    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal static string Time(DateTimeOffset time) => time.ToString("u", CultureInfo.InvariantCulture);

    internal override string ToText()
    {
        var table = new TextTable("NODE", "SERVED FOR", "KEY", "VALID UNTIL", "ISSUER", "SOURCE", "PROBLEM");
        var notes = new List<string>();
        foreach (var (node, certificates, acme) in Proxies)
        {
            foreach (var one in certificates)
            {
                var names = string.Join(", ", one.IsDefault ? [.. one.ServedFor, "(default)"] : one.ServedFor);
                table.Add(node, names.Length == 0 ? "(not served)" : names, one.KeyType, Time(one.NotAfter), one.Issuer, one.Source, one.Problem);
            }

            if (certificates.Count == 0)
            {
                notes.Add($"{node} has no certificate.");
            }

            if (acme is { Certificate: { } own, RenewAt: { } due })
            {
                notes.Add($"{node}: ACME renews at {Time(due)}. The key for DANE: TLSA 3 1 1 {own.KeyHash}");
            }

            if (acme?.Problem is { } problem)
            {
                notes.Add($"{node}: ACME: {problem}");
            }
        }

        notes.AddRange(Proxies.Where(proxy => proxy.Customers?.Problem is not null).Select(proxy => $"{proxy.Node}: ACME: {proxy.Customers!.Problem}"));
        var text = string.Join('\n', notes.Select(ControlCharacters.Escape).Prepend(table.ToString()));
        return Customers is null ? text : $"{text}\n\n{CustomersText(Customers)}";
    }

    private string CustomersText(IReadOnlyList<CustomerLine> customers)
    {
        var table = new TextTable("CUSTOMER'S NAME", "STATE", "VALID UNTIL", "PROBLEM");
        foreach (var line in customers)
        {
            table.Add(line.Name, line.State, line.ValidUntil is { } until ? Time(until) : null, line.Problem);
        }

        var orderer = Proxies.FirstOrDefault(proxy => proxy.Customers is { IsOrderer: true })?.Node;
        var who = orderer is null ? "No proxy that answers orders customers' certificates now, so names and causes may be missing." : $"{orderer} orders them.";
        return $"{table}\n{ControlCharacters.Escape(who)}";
    }
}
