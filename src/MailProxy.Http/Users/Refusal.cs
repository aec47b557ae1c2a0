namespace MailProxy.Http.Users;

/// <summary>The response to a client whose login the directory did not accept.</summary>
/// <param name="Text">One sentence for the user.</param>
internal sealed record Refusal(int Status, string Text)
{
    // Most directories fail over to another server within 10 seconds.
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(10);

    public static Refusal Of(AuthenticationResult result, bool isToken = false) => result.Outcome switch
    {
        AuthenticationOutcome.TemporarilyUnavailable or AuthenticationOutcome.Authenticated =>
            new(StatusCodes.Status503ServiceUnavailable, Refusals.TryLater),
        AuthenticationOutcome.Throttled => new(StatusCodes.Status429TooManyRequests, "Too many attempts, please wait."),
        AuthenticationOutcome.Disabled when !result.IsSaidToAnybody => new(StatusCodes.Status403Forbidden, result.Refusal?.Text ?? "This account is disabled."),
        AuthenticationOutcome.Expired when !isToken => new(StatusCodes.Status403Forbidden, "The password has expired."),

        // The client must not learn whether the user exists.
        _ => new(StatusCodes.Status401Unauthorized, "Authentication failed."),
    };

    /// <summary>Tells the client when to try again, if that can help.</summary>
    public void AddRetryAfter(HttpContext context)
    {
        if (Status is StatusCodes.Status503ServiceUnavailable or StatusCodes.Status429TooManyRequests)
        {
            Refusals.AddRetryAfter(context, RetryAfter);
        }
    }
}
