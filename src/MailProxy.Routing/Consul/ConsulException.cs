namespace MailProxy.Routing.Consul;

/// <summary>Consul did not answer, or reported an error. The message is for operators and has no secrets in it.</summary>
public sealed class ConsulException : Exception
{
    public ConsulException(ConsulFault fault, string message, int statusCode = 0, Exception? inner = null)
        : base(message, inner)
    {
        Fault = fault;
        StatusCode = statusCode;
    }

    /// <summary>The kind of fault, which tells whether trying again can help.</summary>
    public ConsulFault Fault { get; }

    /// <summary>The HTTP status of the answer, or 0 if there was no answer.</summary>
    public int StatusCode { get; }

    /// <summary>
    /// The reason why Consul did not answer. Unlike the exception's message, this text does not name the request. Null if there was an answer.
    /// </summary>
    public string? Silence { get; init; }

    /// <summary>True if Consul has answered with more than this program reads.</summary>
    internal bool IsTooLarge { get; init; }
}
