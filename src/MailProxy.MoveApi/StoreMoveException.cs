using System.Net;

namespace MailProxy.MoveApi;

/// <summary>Thrown if a store refused a step of a move, or did not answer. The exception's message is a sentence for the operator.</summary>
public sealed class StoreMoveException : Exception
{
    public StoreMoveException()
        : this("The store refused.")
    {
    }

    /// <summary>Use this constructor if the store did not answer.</summary>
    public StoreMoveException(string message)
        : base(message)
    {
    }

    /// <summary>Use this constructor if <paramref name="innerException"/> is the reason why the store did not answer.</summary>
    public StoreMoveException(string message, Exception innerException)
        : base(message, innerException)
    {
    }

    /// <summary>Use this constructor if the store refused the step.</summary>
    public StoreMoveException(HttpStatusCode status, string message)
        : base(message) => Status = status;

    /// <summary>The HTTP status, or null if the store did not answer. Without an answer, it is unknown whether the store has done the step.</summary>
    public HttpStatusCode? Status { get; }

    /// <summary>One of <see cref="RefusalCodes"/>, or null if no move API has answered.</summary>
    public string? Code { get; init; }

    /// <summary>True if the user's state or another move prevents the step, so that repeating the request does not help.</summary>
    public bool IsConflict => Status == HttpStatusCode.Conflict;

    /// <summary>True if the store copies as many users as it may.</summary>
    public bool IsBusy => Code == RefusalCodes.Busy;
}
