using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Mime;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Fuzz.Tests.Store;

/// <summary>A real store in a temporary folder. An input that must not see the changes of others gets a new user.</summary>
internal sealed class ScratchStore : IDisposable
{
    // After this many users, the store begins anew, so that it stays small.
    private const int MostUsers = 2_000;

    private TempDirectory? _folder;
    private StoreEngine? _engine;
    private int _users;

    /// <summary>Messages of a thread, with most of what a reader of mail looks at.</summary>
    public static string[] Messages { get; } =
    [
        "Date: Tue, 3 Feb 2026 23:30:00 -0700\r\nFrom: \"Doe, Joe\" <Joe@Example.net>\r\nTo: team: alice+lists@example.org, alice@example.org;\r\n"
            + "Received: from a by b; Tue, 3 Feb 2026 23:30:00 -0700\r\nSubject: [acme] =?utf-8?q?Gr=C3=BC=C3=9Fe?=\r\n and more\r\nMessage-ID: <1@x>\r\n"
            + "X-Score: 007 points\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\nbefore\r\n--b\r\nContent-Type: text/plain; charset=utf-8\r\n"
            + "Content-Transfer-Encoding: base64\r\n\r\nc2VjcmV0IHdvcmQgYW5k\r\nIG1vcmUA\r\n--b\r\nContent-Type: message/rfc822\r\n\r\nSubject: inner\r\n\r\ntext\r\n"
            + "--b\r\nContent-Type: application/json\r\nContent-Disposition: attachment; filename*0*=utf-8''%C3%BC; filename*1=.json\r\n"
            + "Content-Language: en, de\r\n\r\n{}\r\n--b--\r\nafter\r\n",
        "From: bob@example.net\r\nTo: alice@example.org\r\nCc: c@xn--bcher-kva.example\r\nSubject: Re: [fwd: hello] (fwd)\r\nMessage-ID: <2@x>\r\n"
            + "References: <0@x> <1@x>\r\nContent-Type: text/html; charset=iso-8859-1\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n<p>gr=FC=\r\nn &amp;</p>\r\n",
        "Subject: hello\r\nIn-Reply-To: <2@x>\r\nContent-Transfer-Encoding: x-unknown\r\n\r\nbody\r\n",
    ];

    public StoreEngine Engine => _engine ?? throw new InvalidOperationException("The store has no user yet.");

    public string Data => _folder!.Path;

    /// <summary>Returns a number that no user of the store has in its name.</summary>
    public int NextUser()
    {
        if (_users % MostUsers == 0)
        {
            Dispose();
            _folder = new();

            // Without a quota, each COPY 1:* would double the mail and its cost.
            var options = new StoreOptions { Data = Data, Quota = { Messages = 30 } };
            _engine = StoreEngine.OpenAsync(options, new MimeKitMessageAnalyzer(), NullLogger.Instance, TimeProvider.System, default).GetAwaiter().GetResult();
        }

        return _users++;
    }

    /// <summary>Gives a user the <see cref="Messages"/>.</summary>
    public async Task FillAsync(string user)
    {
        await using var inbox = await (await Engine.OpenUserAsync(user, default)).OpenAsync("INBOX", default);
        foreach (var (number, message) in Messages.Index())
        {
            await using var draft = await Engine.BeginMessageAsync(default);
            await draft.WriteAsync(Encoding.Latin1.GetBytes(message), default);
            await draft.CompleteAsync(default);
            await inbox!.AppendAsync(draft, (MessageFlags)(number * 5), number == 1 ? ["$Label1"] : [], new(2026, 2, 3 + number, 4, 5, 6, default), default);
        }
    }

    public void Close()
    {
        _engine?.DisposeAsync().AsTask().GetAwaiter().GetResult();
        _engine = null;
    }

    public void Dispose()
    {
        Close();
        _folder?.Dispose();
    }
}
