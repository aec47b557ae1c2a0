using System.Globalization;

namespace MailProxy.EndToEnd.Tests.Servers.Chaos;

/// <summary>
/// Two scripts: the fence script, which cuts off a failed server, and the script that starts a server. Fencing kills all processes of the server. The server
/// can start again only after the fence is lifted. Both scripts lock the server's folder. So if a server is fenced while it starts, it is either killed or
/// refused.
/// </summary>
internal static class ServerFence
{
    /// <summary>The message that a fenced server prints instead of starting.</summary>
    public const string Refusal = "this server is fenced";

    /// <summary>
    /// The script for <c>Routing:Servers:Fence</c>. It fences a server or lifts the fence, but only if the call's epoch is higher than in all earlier calls for
    /// that server.
    /// </summary>
    /// <param name="folder">The folder that has a subfolder for each server, named after the server.</param>
    public static string Command(string folder) => $"""
        #!/bin/sh
        # fence|lift STORE SERVER EPOCH
        cd '{folder}'/"$3" || exit 1
        exec 9>lock && flock 9 || exit 1
        last=$(cat last 2>/dev/null || echo 0)
        [ "$4" -gt "$last" ] || exit 0
        if [ "$1" = fence ]; then
          : >fenced
          sleep "$(cat delay 2>/dev/null || echo 0)"
          date +%s.%N >>fences
          if [ -e pid ]; then
            group=$(cat pid)
            kill -KILL "-$group" 2>/dev/null
            # A process that is killed may finish what it has asked the kernel for.
            while pgrep -g "$group" -r D,R,S,T >/dev/null; do sleep 0.01; done
          fi
        else
          rm -f fenced
        fi
        echo "$4" >last

        """;

    /// <summary>The script that starts a server unless it is fenced. It must run as a process group leader.</summary>
    /// <remarks>Its arguments are the server's command line.</remarks>
    public static string Start(string folder) => $"""
        cd '{folder}' || exit 1
        exec 9>lock && flock 9 || exit 1
        if [ -e fenced ]; then echo '{Refusal}' >&2; exit 1; fi
        echo $$ >pid
        exec "$@" 9>&-

        """;

    /// <summary>The times at which a server was fenced, in seconds since 1970.</summary>
    public static IEnumerable<double> TimesIn(string folder) =>
        Path.Combine(folder, "fences") is var file && File.Exists(file) ? File.ReadAllLines(file).Select(line => double.Parse(line, CultureInfo.InvariantCulture)) : [];
}
