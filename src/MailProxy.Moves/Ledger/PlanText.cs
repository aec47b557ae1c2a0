using System.Diagnostics.CodeAnalysis;

namespace MailProxy.Moves.Ledger;

/// <summary>Reads and writes the JSON text of a plan in Consul.</summary>
internal static class PlanText
{
    public static byte[] Write(PlanRecord plan) => JsonSerializer.SerializeToUtf8Bytes(
        new PlanDocument
        {
            From = plan.From,
            To = plan.To.Count > 0 ? plan.To : null,
            Weights = plan.Weights.Count > 0 ? plan.Weights : null,
            Started = plan.Started,
            Operator = plan.Operator,
            Users = plan.Users,
        },
        MovesJson.Default.PlanDocument);

    public static bool TryRead(string id, ReadOnlySpan<byte> value, [NotNullWhen(true)] out PlanRecord? plan, [NotNullWhen(false)] out string? problem)
    {
        plan = null;
        if (!OperatorText.TryRead(value, out var text, out problem)
            || !OperatorText.TryReadJson(text, MovesJson.Default.PlanDocument, out var document, out problem))
        {
            return false;
        }

        problem = (document.From is null ? null : StoreId.Problem(document.From))
            ?? (document.To ?? []).Select(store => StoreId.Problem(store ?? "")).FirstOrDefault(found => found is not null);
        if (problem is not null)
        {
            return false;
        }

        plan = new PlanRecord(id, document.Started ?? default, PrintableText.Of(document.Operator ?? "somebody"))
        {
            From = document.From,
            To = document.To ?? [],
            Weights = document.Weights ?? new Dictionary<string, int>(),
            Users = document.Users,
        };
        return true;
    }
}

/// <summary>The JSON value of the Consul key <c>mailproxy/plans/ID</c>.</summary>
internal sealed record PlanDocument
{
    public string? From { get; init; }

    public IReadOnlyList<string>? To { get; init; }

    public IReadOnlyDictionary<string, int>? Weights { get; init; }

    public DateTimeOffset? Started { get; init; }

    public string? Operator { get; init; }

    public int Users { get; init; }
}
