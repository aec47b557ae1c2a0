using System.Diagnostics;
using System.Globalization;
using System.Net;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Tooling;

/// <summary>A rig that fails says why, and one that kills a server waits for all of it.</summary>
public sealed class RigTests
{
    [Fact]
    public async Task A_server_that_ends_before_it_listens_fails_with_its_log()
    {
        await using var server = new WatchedProcess(Shell("echo no such table >&2; exit 3"));

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => server.ListensAsync(HeldPort.Take()));

        Assert.Equal("sh ended with 3 before it was ready:\nno such table", failure.Message);
    }

    [Fact]
    public async Task A_program_that_hangs_fails_with_its_log()
    {
        await using var program = new WatchedProcess(Shell("echo waiting for the lock; sleep 600"));
        await program.SeeAsync("waiting");

        var failure = await Assert.ThrowsAsync<TimeoutException>(() => program.ExitAsync(TimeSpan.Zero));

        Assert.EndsWith("waiting for the lock", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_preparation_fails_with_its_log()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => WatchedProcess.RunAsync(Shell("echo disk full; exit 1")));

        Assert.Equal("sh ended with 1:\ndisk full", failure.Message);
    }

    [Fact]
    public async Task After_a_kill_no_child_holds_its_port()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs /proc");

        // The child is slow to end, because the kernel frees its memory before it closes its socket.
        // It closes the pipes, whose end would tell that it is gone.
        const string Child = """
            import os, socket, time
            memory = b"x" * 300_000_000
            listener = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
            os.close(1)
            os.close(2)
            time.sleep(600)
            """;
        var address = new IPEndPoint(IPAddress.Loopback, HeldPort.Take());
        var start = Shell($"python3 -c '{Child}' & wait");
        start.Environment["PORT"] = address.Port.ToString(CultureInfo.InvariantCulture);
        await using var server = new WatchedProcess(start);
        await server.ListensAsync(address);

        await server.KillAsync();

        Assert.False(await Eventually.AcceptsAsync(address));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task PostgreSQL_says_why_it_does_not_start()
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, "postgresql is not installed");

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => PostgresServer.StartAsync("shared_preload_libraries=nosuchlibrary"));

        Assert.Contains("nosuchlibrary", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_child_that_ends_while_the_scripts_list_a_process_tree_is_no_error()
    {
        Assert.SkipUnless(File.Exists("/proc/thread-self/children"), "needs the kernel's lists of children");

        // The audit hook (PEP 578) ends the child right before its folder of threads is opened.
        const string Script = """
            import os, subprocess, sys
            sys.path.insert(0, sys.argv[1])
            from rigs.processes import kill, tree
            child = subprocess.Popen(["sleep", "600"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            def end_child(event, arguments):
                if event in ("os.listdir", "os.scandir") and str(arguments[0]).startswith(f"/proc/{child.pid}/"):
                    kill(child)
            sys.addaudithook(end_child)
            print(tree(os.getpid()) == [os.getpid(), child.pid], child.returncode)
            kill(child)
            """;

        var result = await ForeignProgram.RunAsync("python3", ["-B", "-c", Script, ShippedFile.Path("tests")]);

        result.Expect(0);
        Assert.Equal("True -9\n", result.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task PostgreSQL_starts_right_after_each_kill()
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, "postgresql is not installed");
        await using var server = await PostgresServer.StartAsync();
        await server.ExecuteAsync("CREATE TABLE kills (number int)");

        for (var kill = 0; kill < 10; kill++)
        {
            await server.ExecuteAsync($"INSERT INTO kills VALUES ({kill})");
            await server.KillAsync();
            await server.LaunchAsync();
        }

        Assert.Equal(10L, await server.ExecuteAsync("SELECT count(*) FROM kills"));
    }

    private static ProcessStartInfo Shell(string script) => new("sh", ["-c", script]);
}
