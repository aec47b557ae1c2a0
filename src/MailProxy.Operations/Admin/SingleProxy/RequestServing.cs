using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace MailProxy.Operations.Admin.SingleProxy;

/// <summary>
/// Answers the rows of <see cref="ProxyRequests"/>. A wrong request gets status 400, and one that cannot be done gets 409.
/// Both have a field "error" that says what to do.
/// </summary>
internal static class RequestServing
{
    public static void Serve<TAnswer>(this IEndpointRouteBuilder routes, ProxyRequest<TAnswer> request, Func<TAnswer> answer)
        where TAnswer : class => routes.Serve(request, (_, _) => Task.FromResult(answer()));

    public static void Serve<TQuery, TAnswer>(
        this IEndpointRouteBuilder routes, ProxyRequest<TQuery, TAnswer> request, Func<TQuery, HttpContext, TAnswer> answer)
        where TAnswer : class => routes.Serve(request, (query, context) => Task.FromResult(answer(query, context)));

    public static void Serve<TQuery, TAnswer>(
        this IEndpointRouteBuilder routes, ProxyRequest<TQuery, TAnswer> request, Func<TQuery, HttpContext, Task<TAnswer>> answer)
        where TAnswer : class => routes.ServeStream(request, async (query, context) =>
        {
            var value = await answer(query, context);
            await context.Response.WriteAsJsonAsync(value, request.Json, context.RequestAborted);
        });

    /// <param name="write">Writes the answer itself.</param>
    public static void ServeStream<TQuery, TAnswer>(
        this IEndpointRouteBuilder routes, ProxyRequest<TQuery, TAnswer> request, Func<TQuery, HttpContext, Task> write)
        where TAnswer : class => routes.MapMethods(request.Path, [request.Method.Method], async context =>
        {
            context.Response.Headers.CacheControl = "no-store";
            try
            {
                await write(await ReadAsync(request, context), context);
            }
            catch (Exception exception) when (IsExpected(exception) && !context.Response.HasStarted)
            {
                var isWrong = exception is OperationException { IsUsage: true };
                context.Response.StatusCode = isWrong ? StatusCodes.Status400BadRequest : StatusCodes.Status409Conflict;
                await context.Response.WriteAsJsonAsync(new AdminError(exception.Message), request.Json, context.RequestAborted);
            }
        }).WithMetadata(request.OnlyLooks ? [new OnlyLooks()] : []).WithMetadata(request.IsForSupport ? [new OpenToSupport()] : []);

    private static bool IsExpected(Exception exception) =>
        exception is OperationException or ConsulException or IOException or UnauthorizedAccessException;

    private static async Task<TQuery> ReadAsync<TQuery, TAnswer>(ProxyRequest<TQuery, TAnswer> request, HttpContext context)
        where TAnswer : class
    {
        if (request.BodyForm is null)
        {
            return QueryText.Read<TQuery>(context.Request.Query);
        }

        try
        {
            return await JsonSerializer.DeserializeAsync<TQuery>(context.Request.Body, request.Json, context.RequestAborted)
                ?? throw QueryText.Wrong($"give {request.BodyForm}");
        }
        catch (JsonException)
        {
            throw QueryText.Wrong($"give {request.BodyForm}");
        }
    }
}
