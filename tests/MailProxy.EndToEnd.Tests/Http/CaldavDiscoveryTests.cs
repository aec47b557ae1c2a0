using System.Diagnostics;
using System.Globalization;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Http;

/// <summary>Debian's python-caldav finds the user's calendars by the domain of the mail address (RFC 6764).</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class CaldavDiscoveryTests : IDisposable
{
    // Debian's Python packages are installed only for this interpreter.
    private const string Python = "/usr/bin/python3";

    private const string Program = """
        import os, socket, sys, time
        import caldav

        user, port, moved = sys.argv[1], int(sys.argv[2]), sys.argv[3]
        domain = user.split("@")[1]
        resolve = socket.getaddrinfo
        # There is no DNS server.
        socket.getaddrinfo = lambda host, wanted, *more, **named: resolve("127.0.0.1", port, *more, **named) if (host, wanted) == (domain, 443) else sys.exit(f"{host}:{wanted}")

        principal = caldav.DAVClient("https://" + domain + "/.well-known/caldav", username=user, password="secret").principal()
        calendar = principal.make_calendar(name="Home")

        def save(number):
            calendar.save_event(f"BEGIN:VCALENDAR\nVERSION:2.0\nPRODID:-//test//EN\nBEGIN:VEVENT\nUID:{number}\nDTSTAMP:20300101T000000Z\n"
                                f"DTSTART:20300101T100000Z\nSUMMARY:event {number}\nEND:VEVENT\nEND:VCALENDAR\n")

        save(1)
        print("The first event is saved.", flush=True)
        while not os.path.exists(moved):
            time.sleep(0.05)
        save(2)
        print(sorted(event.vobject_instance.vevent.summary.value for event in principal.calendars()[0].events()), flush=True)
        """;

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Calendars_are_found_by_the_domain_and_stay_while_the_user_moves()
    {
        ForeignProgram.Require("radicale", Python);
        Assert.SkipUnless((await ForeignProgram.RunAsync(Python, ["-c", "import caldav"])).ExitCode == 0, "python3-caldav is not installed");
        await using var first = await RadicaleProcess.StartAsync(_folder);
        await using var second = await RadicaleProcess.StartAsync(_folder);
        await using var proxy = await WebProxy.StartAsync(_folder, "master", first.Port, second.Port);
        await using var program = new CaldavProgram(_folder, proxy.Port);
        await program.SeeAsync("The first event is saved.");

        using var client = proxy.Connect();
        await proxy.MoveAsync("store-2", client);
        await File.WriteAllTextAsync(_folder.File("moved"), "");
        Assert.True(await program.ExitAsync() == 0, $"{program.Output}\n{proxy.Process.Output}");
        Assert.Contains("['event 1', 'event 2']", program.Output, StringComparison.Ordinal);
        await Task.WhenAll(first.SeeAsync("PUT request"), second.SeeAsync("PUT request"));
        Assert.Equal((1, 1), (first.CountOf("PUT request"), second.CountOf("PUT request")));
    }

    private sealed class CaldavProgram(TempDirectory folder, int port) : WatchedProcess(Start(folder, port))
    {
        private static ProcessStartInfo Start(TempDirectory folder, int port) =>
            new(Python, ["-c", Program, WebProxy.User, port.ToString(CultureInfo.InvariantCulture), folder.File("moved")])
            {
                Environment = { ["REQUESTS_CA_BUNDLE"] = folder.File("ca.pem") },
            };
    }
}
