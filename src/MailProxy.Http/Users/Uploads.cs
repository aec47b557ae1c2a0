using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http.Features;

namespace MailProxy.Http.Users;

/// <summary>
/// Keeps slow request bodies from using up a store's connections. A small body is received before the store is asked. Others
/// are streamed, because the store may refuse or answer them before their end, but only a few of one user at a time.
/// </summary>
internal sealed class Uploads(HttpOptions options, Func<TimeSpan> patience, TimeProvider time) : IDisposable
{
    private const int SmallBody = 64 * 1024;
    private const int StreamedPerUser = 16;

    private readonly PartitionedRateLimiter<string> _streamed = PartitionedRateLimiter.Create<string, string>(
        user => RateLimitPartition.GetConcurrencyLimiter(
            user, _ => new() { PermitLimit = StreamedPerUser, QueueLimit = options.MaxConnections }));

    public static bool HasBody(HttpContext context) => context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true };

    public static bool IsStreamed(HttpContext context) => HasBody(context) && context.Request.ContentLength is null or > SmallBody;

    /// <summary>Waits until the request may go to its store. Returns false if it was refused, or its client has gone.</summary>
    public async Task<bool> AdmitAsync(HttpContext context, string user, TimeSpan retryAfter)
    {
        if (!IsStreamed(context))
        {
            return await ReceiveAsync(context);
        }

        if (await TakeTurnAsync(context, user))
        {
            return true;
        }

        await Refusals.UnavailableAsync(context, retryAfter);
        return false;
    }

    public void Dispose() => _streamed.Dispose();

    private async Task<bool> TakeTurnAsync(HttpContext context, string user)
    {
        using var limit = new CancellationTokenSource(patience(), time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, context.RequestAborted);
        try
        {
            var turn = await _streamed.AcquireAsync(user, 1, either.Token);
            context.Response.RegisterForDispose(turn);
            return turn.IsAcquired;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private async Task<bool> ReceiveAsync(HttpContext context)
    {
        var body = new MemoryStream();
        using var limit = new CancellationTokenSource(options.IdleTimeout, time);
        try
        {
            for (var isComplete = false; !isComplete;)
            {
                var read = await context.Request.BodyReader.ReadAsync(limit.Token);
                foreach (var part in read.Buffer)
                {
                    body.Write(part.Span);
                }

                context.Request.BodyReader.AdvanceTo(read.Buffer.End);
                isComplete = read.IsCompleted;
                limit.CancelAfter(options.IdleTimeout);
            }
        }
        catch (BadHttpRequestException exception)
        {
            context.Response.StatusCode = exception.StatusCode;
            return false;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            context.Abort();
            return false;
        }

        body.Position = 0;
        context.Request.Body = body;
        return true;
    }
}
