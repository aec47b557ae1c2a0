using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.MoveApi;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Copying;

/// <summary>
/// Two Dovecots between which users move, and copy commands for them. The folder of a Dovecot stands for its machine: the stand-in for ssh goes there, joins
/// its words and hands them to a shell, as ssh does.
/// </summary>
public abstract class MovingDovecots : DovecotCluster
{
    internal static readonly string[] OddUsers = ["o'brien@example.org", "-x$home`false`&|{a}%#@example.org", "a;b\"c\\d(e)@example.org", "user*@example.org"];

    private protected override DovecotTls Tls => DovecotTls.Required;

    private protected override string More => $"mail_location = {Location}\n";

    private protected override string[] MoreUsers => OddUsers;

    private protected abstract string Location { get; }

    /// <summary>The script in deploy/, unchanged.</summary>
    internal string Script => Install("move-dovecot");

    /// <summary>A copy command that makes the new store a mirror of the old one.</summary>
    internal string Mirror => Install("mirror");

    /// <summary>While this file exists, a copy waits at the new store just before doveadm starts.</summary>
    internal string Pause => Second.Options.Path("pause");

    private string Bin => First.Options.Path("commands");

    private string SearchPath => $"{Bin}:{Environment.GetEnvironmentVariable("PATH")}";

    /// <summary>Skips the test if a program is missing.</summary>
    internal static void Require() => ForeignProgram.Require("dovecot", "doveadm", "jq", "flock");

    internal static async Task<string> DoveadmAsync(DovecotServer server, params string[] arguments) =>
        (await ForeignProgram.RunAsync("doveadm", ["-c", server.Options.File, .. arguments])).Expect(0).Output;

    /// <summary>Saves messages that differ only in their bodies.</summary>
    internal static async Task SaveAsync(DovecotServer server, string user, string folder, params string[] bodies)
    {
        foreach (var body in bodies)
        {
            (await ForeignProgram.RunAsync("doveadm", ["-c", server.Options.File, "save", "-u", user, "-m", folder], $"Subject: a\n\n{body}\n")).Expect(0);
        }
    }

    /// <summary>Returns the user's messages as "FOLDER UID BODY".</summary>
    internal static async Task<string[]> MailAsync(DovecotServer server, string user) =>
    [
        .. JsonNode.Parse(await DoveadmAsync(server, "-f", "json", "fetch", "-u", user, "mailbox uid body", "all"))!.AsArray()
            .Select(message => $"{message!["mailbox"]} {message["uid"]} {message["body"]}".Trim()).Order(StringComparer.Ordinal),
    ];

    /// <summary>Gives the user's INBOX the same UIDVALIDITY at both stores, as if both were created in the same second.</summary>
    internal Task GiveSameValidityAsync(string user) =>
        Task.WhenAll(new[] { First, Second }.Select(server => DoveadmAsync(server, "mailbox", "update", "-u", user, "--uid-validity", "7", "INBOX")));

    /// <summary>Counts how often copy commands have started <c>flock</c> or <c>doveadm</c> at store-2.</summary>
    internal long CountOf(string program) => new FileInfo(Second.Options.Path($"{program}.runs")) is { Exists: true } runs ? runs.Length : 0;

    internal MailProxyProcess Start(params string[] arguments) =>
        MailProxyProcess.StartWithin(["env", $"PATH={SearchPath}", $"MAILPROXY_CONFIG={ProxyFile}"], arguments);

    internal async Task<string> MoveAsync(int exit, string user, string to, string via, params string[] options)
    {
        await using var move = Start(["user", "move", "--via", via, .. options, "--", user, to]);
        return new ProgramResult("user move", await move.ExitAsync(), move.Output, "").Expect(exit).Output;
    }

    /// <summary>Runs a copy command by hand, from store-1 to store-2.</summary>
    internal Task<ProgramResult> CopyAsync(string command, string user) => ForeignProgram.RunAsync(
        command, [user, "store-1", "store-2"], environment: new Dictionary<string, string> { ["PATH"] = SearchPath, ["MAILPROXY_CONFIG"] = ProxyFile });

    private string Install(string command)
    {
        if (!System.IO.Directory.Exists(Bin))
        {
            var doveadm = Programs.Find("doveadm");
            Write(Bin, "move-dovecot", ShippedFile.Read("deploy", "move-dovecot"));
            Write(Bin, "mailproxy", $"#!/bin/sh\nexec {string.Join(' ', MailProxyProcess.Command.Select(ShellWord.Of))} \"$@\"\n");
            Write(Bin, "mirror", "#!/bin/sh\nexec ssh $2.example.org doveadm backup -u $1 ssh $3.example.org doveadm dsync-server -u $1\n");
            Write(Bin, "ssh", $$"""
                #!/bin/sh
                cd '{{Path.GetDirectoryName(First.Options.Folder)}}'/"${1%.example.org}" || exit 255
                shift
                exec env -i PATH="$PWD/bin:{{Bin}}:/usr/bin:/bin" sh -c "$*"
                """);
            foreach (var options in new[] { First.Options, Second.Options })
            {
                Write(options.Path("bin"), "flock", $"#!/bin/sh\necho >>flock.runs\nexec {Programs.Find("flock")} \"$@\"\n");
                Write(options.Path("bin"), "doveadm", $"""
                    #!/bin/sh
                    echo >>doveadm.runs
                    while [ -e pause ]; do sleep 0.05; done
                    exec {doveadm} -k -c '{options.File}' "$@"
                    """);
            }
        }

        return Path.Combine(Bin, command);
    }

    private static void Write(string folder, string name, string text)
    {
        var file = Path.Combine(System.IO.Directory.CreateDirectory(folder).FullName, name);
        File.WriteAllText(file, text);
        File.SetUnixFileMode(file, (UnixFileMode)0b111_101_101);
    }
}
