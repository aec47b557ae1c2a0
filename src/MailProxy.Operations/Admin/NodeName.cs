using Microsoft.AspNetCore.Builder;

namespace MailProxy.Operations.Admin;

/// <summary>Keeps a request from reaching another node that has got the address of the one that is meant.</summary>
public static class NodeName
{
    internal const string Header = "MailProxy-Node";

    /// <summary>Returns the URL for requests that only this node may answer. The name is its fragment, which comparisons and HTTP ignore.</summary>
    public static Uri With(Uri admin, string node) => new UriBuilder(admin) { Fragment = Uri.EscapeDataString(node) }.Uri;

    /// <summary>Makes the admin API refuse requests for other nodes (RFC 9110 15.5.20).</summary>
    public static void Require(WebApplication routes, string own) => routes.Use(next => context =>
    {
        if (context.Request.Headers[Header].ToString() is var meant && (meant.Length == 0 || meant == own))
        {
            return next(context);
        }

        context.Response.StatusCode = StatusCodes.Status421MisdirectedRequest;
        return context.Response.WriteAsJsonAsync(new AdminError($"this address belongs to {own} now"), AdminJson.Default.AdminError);
    });
}
