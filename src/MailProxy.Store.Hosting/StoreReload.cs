using MailProxy.Logging;
using MailProxy.Nodes.Reloading;
using MailProxy.Store.Access;
using MailProxy.Store.Access.Tokens;

namespace MailProxy.Store.Hosting;

/// <summary>Applies a changed configuration to a running store. Only certificates, secrets, operators and the log level change without a restart.</summary>
internal sealed class StoreReload(
    StoreConfig first, ConfigSource<StoreConfig>? source, ServerTlsFiles? tls, StoreTokenVerifier? tokens, StoreAccess access,
    ILoggerFactory loggers, TimeProvider time, ILogger logger)
    : NodeReload<StoreConfig>(first.Node.Name, first, source, time, logger)
{
    protected override IReadOnlyList<string> ReadFiles()
    {
        tls?.Reload();
        tokens?.Reload();
        return [.. new[] { tls?.Refusal, tokens?.Refusal }.OfType<string>()];
    }

    protected override IEnumerable<string> PasswordFilesOf(StoreConfig config) =>
    [
        config.Access.MasterUser.Length == 0 ? "" : config.Access.MasterPasswordFile,
        config.Store.Engine == Store.Engine.EngineKind.Database ? config.Store.Database.PasswordFile : "",
    ];

    protected override Task<IReadOnlyList<string>> UseSecretsAsync()
    {
        if (SecretFile.FindProblem(Running.Access.MasterPasswordFile) is null)
        {
            access.UseMaster(Running.Access);
        }

        return Task.FromResult<IReadOnlyList<string>>([]);
    }

    protected override bool IsLate(string path, StoreConfig next) => RestartOnly.Has<StoreConfig>(path, tls is not null);

    protected override void Keep(StoreConfig next) => RestartOnly.Keep(Running, next, tls is not null);

    protected override Task<IReadOnlyList<string>> ApplyAsync(StoreConfig next, string[] changed)
    {
        if (IsIn("Tls", changed))
        {
            tls?.Use(next.Tls);
        }

        access.UseOperators(next.Access.TrustedOperators);
        if (loggers is LeveledLoggerFactory leveled)
        {
            leveled.Level = next.Log.Level;
        }

        return Task.FromResult<IReadOnlyList<string>>([]);
    }
}
