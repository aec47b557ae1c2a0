using System.Xml;
using System.Xml.Linq;
using MailProxy.Http.Users;
using Microsoft.AspNetCore.Http.Features;

namespace MailProxy.Http.Autoconfig;

/// <summary>Tells mail programs the settings of an account. The answer has no secrets, so nobody needs to log in for it.</summary>
internal sealed class AutoconfigMiddleware(RequestDelegate next, SettingsDocuments documents, ServedRequests served)
{
    // The longest address (RFC 5321, section 4.5.3.1): 64 octets for the local part, 1 for the @ and 255 for the domain.
    private const int LongestAddress = 320;

    // The XML is written without a byte order mark, because some programs cannot handle the mark.
    private static readonly XmlWriterSettings Writing = new() { Encoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false), Indent = true };

    public Task InvokeAsync(HttpContext context)
    {
        var request = context.Request;
        var isGet = HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method);
        return request.Path.Value?.ToLowerInvariant() switch
        {
            "/mail/config-v1.1.xml" or "/.well-known/autoconfig/mail/config-v1.1.xml" when isGet =>
                AnswerAsync(context, documents.Thunderbird(DomainOf(context, AddressOf(request))), "text/xml"),
            "/mail.mobileconfig" when isGet => AnswerAppleAsync(context),
            "/autodiscover/autodiscover.xml" => AnswerOutlookAsync(context),
            { } path when path.StartsWith("/autodiscover/autodiscover.json", StringComparison.Ordinal) && !HasPassword(request) => NotFoundAsync(context),
            _ => next(context),
        };
    }

    private static bool HasPassword(HttpRequest request) => request.Headers.Authorization.ToString().StartsWith("Basic ", StringComparison.OrdinalIgnoreCase);

    // Programs ask for autodiscover.json without credentials, so no store can be chosen. A 401 would ask the user for a password that is of no use here.
    private static Task NotFoundAsync(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status404NotFound;
        return Task.CompletedTask;
    }

    private Task AnswerAppleAsync(HttpContext context)
    {
        var address = AddressOf(context.Request);
        context.Response.Headers.ContentDisposition = "attachment; filename=\"mail.mobileconfig\"";
        return AnswerAsync(context, documents.Apple(address, DomainOf(context, address)), "application/x-apple-aspen-config");
    }

    private async Task AnswerOutlookAsync(HttpContext context)
    {
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
        {
            size.MaxRequestBodySize = AutodiscoverQuestion.Longest;
        }

        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);
        body.Position = 0;
        var question = AutodiscoverQuestion.Read(body);
        if (question?.Schema is not (null or SettingsDocuments.OutlookSchema) && served.Contains(context.Request))
        {
            // Only the store knows whether it has ActiveSync, and where.
            body.Position = 0;
            context.Request.Body = body;
            await next(context);
            return;
        }

        var answer = Address(question?.Address) is not { } address ? SettingsDocuments.OutlookError(600, "Invalid Request")
            : question!.Schema is null or SettingsDocuments.OutlookSchema ? documents.Outlook(address)
            : SettingsDocuments.OutlookError(601, "Requested schema version not supported");
        await AnswerAsync(context, answer, "text/xml");
    }

    private static async Task AnswerAsync(HttpContext context, XDocument document, string type)
    {
        using var text = new MemoryStream();
        using (var writer = XmlWriter.Create(text, Writing))
        {
            document.Save(writer);
        }

        context.Response.ContentType = $"{type}; charset=utf-8";
        context.Response.ContentLength = text.Length;
        context.Response.Headers.CacheControl = "no-store";
        if (!HttpMethods.IsHead(context.Request.Method))
        {
            await context.Response.Body.WriteAsync(text.GetBuffer().AsMemory(0, (int)text.Length), context.RequestAborted);
        }
    }

    private static string? AddressOf(HttpRequest request) => Address(request.Query["emailaddress"]);

    private static string? Address(string? text) =>
        text is { Length: > 0 and <= LongestAddress } && text.IndexOf('@', StringComparison.Ordinal) > 0 && !text.EndsWith('@')
        && text.All(c => XmlConvert.IsXmlChar(c) && !char.IsWhiteSpace(c) && !char.IsControl(c)) ? text : null;

    // Returns the domain of the user's mail address. If the request has no mail address, returns the request's host name without a leading "autoconfig.".
    private static string DomainOf(HttpContext context, string? address)
    {
        const string Prefix = "autoconfig.";
        if (address is not null)
        {
            return address[(address.LastIndexOf('@') + 1)..].ToLowerInvariant();
        }

        var host = context.Request.SentHost().Host.ToLowerInvariant();
        return host.StartsWith(Prefix, StringComparison.Ordinal) ? host[Prefix.Length..] : host;
    }
}
