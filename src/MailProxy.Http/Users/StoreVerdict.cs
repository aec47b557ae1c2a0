namespace MailProxy.Http.Users;

/// <summary>Reads from the status of a response what the store thinks of a password that the directory has not checked.</summary>
internal static class StoreVerdict
{
    // A request may wait for news for an hour, but a refusal comes within seconds. A guesser who leaves before it still
    // counts as running for this time.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(18);

    /// <param name="refused">Is called if the password is wrong.</param>
    public static void Await(HttpContext context, IPendingVerdict? pending, TimeProvider time, Action refused)
    {
        var answered = new TaskCompletionSource();
        _ = EndAsync(answered.Task, pending, time);
        context.Response.OnStarting(() =>
        {
            // If a store refuses the proxy's own credentials, the status is 503. Many servers answer OPTIONS for anybody.
            var status = context.Response.StatusCode;
            if (status == StatusCodes.Status401Unauthorized)
            {
                pending?.Refused();
                refused();
            }
            else if (context.RequestAborted.IsCancellationRequested)
            {
                return Task.CompletedTask;
            }
            else if (status is >= 200 and < 300 && !HttpMethods.IsOptions(context.Request.Method))
            {
                pending?.Accepted();
            }

            answered.SetResult();
            return Task.CompletedTask;
        });
    }

    private static async Task EndAsync(Task answered, IPendingVerdict? pending, TimeProvider time)
    {
        await answered.WaitAsync(Patience, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        pending?.Dispose();
    }
}
