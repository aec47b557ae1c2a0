using System.Net.Sockets;
using System.Text.Json;
using MailKit;
using MailKit.Net.Imap;
using MailKit.Security;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>A reference store as a process, without a proxy. Its log says what it is doing.</summary>
internal sealed class StoreProcess
{
    public const string User = "alice@example.org";

    private readonly int _imap = HeldPort.Take();
    private readonly int _lmtp = HeldPort.Take();
    private readonly string _config;
    private MailProxyProcess? _process;
    private string _earlier = "";

    public StoreProcess(string folder, string engine, string role = "none", string? consul = null, string? token = null)
    {
        (Role, Data, _config) = (role, Path.Combine(folder, "data"), Path.Combine(System.IO.Directory.CreateDirectory(folder).FullName, "store.json"));
        File.WriteAllText(Path.Combine(folder, "master"), "master secret\n");
        File.WriteAllText(_config, JsonSerializer.Serialize(new
        {
            Node = new { Name = "store-1", HostName = "localhost", Address = "127.0.0.1" },
            Store = new { Data, Engine = engine },
            Pair = new { Role = role, Port = HeldPort.Take() },
            Listeners = new[] { ("imap", _imap), ("lmtp", _lmtp) }.Select(one => new { Protocol = one.Item1, Address = "127.0.0.1", Port = one.Item2, Tls = "none" }),
            Access = new { AllowClearText = true, MasterUser = "proxy", MasterPasswordFile = "master" },
            Consul = new { Address = consul ?? $"127.0.0.1:{HeldPort.Take()}", Token = token ?? "" },
        }));
    }

    public string Role { get; }

    public string Data { get; }

    public int Starts { get; private set; }

    public string Log => _earlier + Output;

    public bool IsRunning => _process is { HasExited: false };

    public bool Serves => IsRunning && Output.Contains("Store store-1 serves", StringComparison.Ordinal) && !Output.Contains("This node stops", StringComparison.Ordinal);

    public bool HasStandby => Serves && LastWith("The standby 127").Contains("has all mail", StringComparison.Ordinal);

    /// <summary>The last thing that a node of a pair has said about itself.</summary>
    public string Status => LastWith(" This node ");

    public bool Waits => Status.Contains("waits for", StringComparison.Ordinal) && !Status.Contains("its standby to take over", StringComparison.Ordinal);

    /// <summary>True if this node has seen the other one, and knows that neither may serve by itself.</summary>
    public bool NeedsOperator => Status.Contains("neither node has", StringComparison.Ordinal);

    private string Output => _process?.Output ?? "";

    public void Start()
    {
        _earlier += $"{Output}\n-- start of {Role}\n";
        _process = MailProxyProcess.StartWithin(Programs.OwnSession, "store", "--config", _config);
        Starts++;
    }

    public async Task StartAsync()
    {
        Start();
        await _process!.SeeAsync("Store store-1 serves");
    }

    public async Task KillAsync()
    {
        if (_process is { } process)
        {
            await (IsRunning ? process.KillAsync() : Task.CompletedTask);
            (_earlier, _process) = (Log, null);
            await process.DisposeAsync();
        }
    }

    /// <summary>Stops the process until the result is disposed, so that its files stand still.</summary>
    public IDisposable Freeze()
    {
        var process = IsRunning ? _process : null;
        process?.Freeze();
        return new Thawing(process);
    }

    /// <summary>Runs <c>mailproxy store</c> with this node's configuration.</summary>
    public Task<ProgramResult> RunAsync(params string[] arguments) =>
        ForeignProgram.RunAsync(MailProxyProcess.Command[0], [.. MailProxyProcess.Command[1..], "store", .. arguments, "--config", _config]);

    /// <summary>Returns true if the store has answered 250.</summary>
    public async Task<bool> TryDeliverAsync(string token)
    {
        try
        {
            using var client = new TcpClient("127.0.0.1", _lmtp);
            using var reader = new StreamReader(client.GetStream());
            var reply = await reader.ReadLineAsync();
            foreach (var line in new[] { "LHLO test", "MAIL FROM:<s@example.net>", $"RCPT TO:<{User}>", "DATA", $"Subject: {token}\r\n\r\nbody of {token}.\r\n." })
            {
                await client.GetStream().WriteAsync(System.Text.Encoding.ASCII.GetBytes(line + "\r\n"));
                do
                {
                    reply = await reader.ReadLineAsync();
                }
                while (reply is [_, _, _, '-', ..]);
            }

            return reply?.StartsWith("250", StringComparison.Ordinal) == true;
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            return false;
        }
    }

    /// <summary>Returns the subject of each message in INBOX, or null if the store does not answer.</summary>
    public async Task<Dictionary<(uint Validity, uint Uid), string>?> TryReadAsync()
    {
        try
        {
            using var client = new ImapClient();
            await client.ConnectAsync("127.0.0.1", _imap, SecureSocketOptions.None);
            await client.AuthenticateAsync(new SaslMechanismPlain("proxy", "master secret") { AuthorizationId = User });
            await client.Inbox.OpenAsync(FolderAccess.ReadOnly);
            Dictionary<(uint, uint), string> subjects = [];
            foreach (var uid in await client.Inbox.SearchAsync(MailKit.Search.SearchQuery.All))
            {
                subjects[(client.Inbox.UidValidity, uid.Id)] = (await client.Inbox.GetMessageAsync(uid)).Subject!;
            }

            return subjects;
        }
        catch (Exception error) when (error is IOException or SocketException or ProtocolException or AuthenticationException or CommandException)
        {
            return null;
        }
    }

    private string LastWith(string text) => Output.Split('\n').LastOrDefault(line => line.Contains(text, StringComparison.Ordinal)) ?? "";

    private sealed class Thawing(MailProxyProcess? process) : IDisposable
    {
        public void Dispose() => process?.Thaw();
    }
}
