namespace MailProxy.Operations;

/// <summary>An operation was refused or has failed. The message is a sentence for the operator.</summary>
public sealed class OperationException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>True if the request itself is wrong.</summary>
    public bool IsUsage { get; init; }

    internal int ExitCode => IsUsage ? 2 : 1;

    /// <summary>Consul lists no running proxy, or no proxy with this name.</summary>
    internal static OperationException NoProxy(string? node) => new(node is null
        ? "Consul lists no running proxy: none runs, or this token may not read mailproxy/proxies/."
        : $"There is no running proxy '{node}'. To list all: mailproxy proxies");
}
