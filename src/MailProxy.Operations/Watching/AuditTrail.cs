namespace MailProxy.Operations.Watching;

/// <summary>The latest audit lines of this node, for the command <c>audit</c> and the console. The log has all of them. Thread-safe.</summary>
internal sealed class AuditTrail(string node, TimeProvider time)
{
    private const int Kept = 500;

    private readonly Lock _gate = new();
    private readonly Queue<AuditLine> _lines = [];

    public void Add(string who, IPAddress? client, string command, string result)
    {
        lock (_gate)
        {
            _lines.Enqueue(new(time.GetUtcNow(), node, PrintableText.Of(who), client?.ToString(), PrintableText.Of(command, 1_000), result));
            _ = _lines.Count > Kept && _lines.TryDequeue(out _);
        }
    }

    public List<AuditLine> Read()
    {
        lock (_gate)
        {
            return [.. _lines];
        }
    }
}

/// <param name="Operator">The name that the operator gave.</param>
public sealed record AuditLine(DateTimeOffset Time, string Node, string Operator, string? Client, string Command, string Result);
