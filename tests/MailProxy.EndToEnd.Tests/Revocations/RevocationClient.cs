using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MailProxy.Hosting;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Revocations;

/// <summary>Tries the ways into a proxy. Each try returns true if it got in.</summary>
internal sealed class RevocationClient(ProxyHost proxy, int adminPort) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly List<HttpClient> _browsers = [];
    private string _userCookie = "";
    private string _consoleCookie = "";

    public Task<bool> ImapAsync(string mechanism, string response, X509Certificate2? certificate = null) =>
        TalkAsync(0, $"a AUTHENTICATE {mechanism} {Encode(response)}", line => line[0] is 'a' or '+', "a OK", certificate);

    public Task<bool> SubmitAsync(string response) =>
        TalkAsync(1, $"EHLO client.example.org\r\nAUTH PLAIN {Encode(response)}", line => !line.StartsWith("250", StringComparison.Ordinal), "235", null);

    public async Task<Func<Task<bool>>> SignInAsync(string user, string password)
    {
        _userCookie = await PostAsync(UserUrl, "/.mailproxy/sign-in", new() { ["user"] = user, ["password"] = password });
        return Visiting(NewBrowser(UserUrl, _userCookie), "/v1/mail");
    }

    public async Task SignOutAsync() => (await NewBrowser(UserUrl, _userCookie).PostAsync("/.mailproxy/sign-out", null)).EnsureSuccessStatusCode();

    /// <summary>Returns a second tab of an operator, who has signed in with the admin token.</summary>
    public async Task<Func<Task<bool>>> OpenConsoleAsync(X509Certificate2? certificate)
    {
        _consoleCookie = await PostAsync(AdminUrl, "/console/sign-in/form", new() { ["token"] = RevocationSite.AdminToken }, certificate);
        return Visiting(NewBrowser(AdminUrl, _consoleCookie, certificate), "/console/locks");
    }

    public Task SignOutOfConsoleAsync() => NewBrowser(AdminUrl, _consoleCookie).GetAsync("/console/sign-out");

    public async Task LockAsync(string user)
    {
        var client = NewBrowser(AdminUrl);
        client.DefaultRequestHeaders.Authorization = new("Bearer", RevocationSite.AdminToken);
        (await client.PostAsync($"/v1/lock?user={user}", null)).EnsureSuccessStatusCode();
    }

    public void Dispose() => _browsers.ForEach(browser => browser.Dispose());

    private string UserUrl => $"http://{proxy.Http.UserEndPoint}";

    private string AdminUrl => $"https://127.0.0.1:{adminPort}";

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private static SslClientAuthenticationOptions TlsOf(X509Certificate2? certificate) => new()
    {
        TargetHost = "localhost",
        ClientCertificateContext = certificate is null ? null : SslStreamCertificateContext.Create(certificate, null, offline: true),
        CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { TestAuthority.Shared.Issuer.Root },
        },
    };

    private static Func<Task<bool>> Visiting(HttpClient browser, string path) => async () =>
    {
        try
        {
            using var answer = await browser.GetAsync(path);
            return answer.StatusCode == HttpStatusCode.OK;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    };

    private async Task<string> PostAsync(string url, string path, Dictionary<string, string> form, X509Certificate2? certificate = null)
    {
        using var answer = await NewBrowser(url, "", certificate).PostAsync(path, new FormUrlEncodedContent(form));
        return answer.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
    }

    private HttpClient NewBrowser(string url, string cookie = "", X509Certificate2? certificate = null)
    {
        var handler = new SocketsHttpHandler { SslOptions = TlsOf(certificate), UseProxy = false, UseCookies = false, AllowAutoRedirect = false };
        var browser = new HttpClient(handler) { BaseAddress = new(url) };
        if (cookie.Length > 0)
        {
            browser.DefaultRequestHeaders.Add("Cookie", cookie);
        }

        _browsers.Add(browser);
        return browser;
    }

    private async Task<bool> TalkAsync(int listener, string commands, Func<string, bool> isAnswer, string accepted, X509Certificate2? certificate)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync((IPEndPoint)proxy.Bound[listener].Bound);
        await using var tls = new SslStream(socket.GetStream());
        try
        {
            await tls.AuthenticateAsClientAsync(TlsOf(certificate)).WaitAsync(Patience);
            using var reader = new StreamReader(tls);
            await reader.ReadLineAsync().WaitAsync(Patience);
            await tls.WriteAsync(Encoding.ASCII.GetBytes($"{commands}\r\n"));
            while (await reader.ReadLineAsync().WaitAsync(Patience) is { } line)
            {
                if (isAnswer(line))
                {
                    return line.StartsWith(accepted, StringComparison.Ordinal);
                }
            }
        }
        catch (Exception exception) when (exception is IOException or AuthenticationException)
        {
            // The proxy has refused the certificate.
        }

        return false;
    }
}
