using System.Diagnostics;
using System.Net;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Relaying;

/// <summary>Postfix's smtp-sink: a mail server that keeps nothing, and fails on request.</summary>
internal sealed class SmtpSink(ProcessStartInfo start, int port) : WatchedProcess(start)
{
    public int Port => port;

    public static async Task<SmtpSink> StartAsync(int port, params string[] options)
    {
        string[] owner = Environment.UserName == "root" ? ["-u", "nobody"] : [];
        var place = new IPEndPoint(IPAddress.Loopback, port);
        var sink = new SmtpSink(new ProcessStartInfo(Programs.Find("smtp-sink")!, [.. owner, .. options, $"inet:{place}", "100"]), port);
        await sink.ListensAsync(place);
        return sink;
    }
}
