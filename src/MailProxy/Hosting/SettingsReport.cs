namespace MailProxy.Hosting;

/// <summary>Tells <c>status</c> the digests by which it compares this proxy with the others. Thread-safe.</summary>
internal sealed class SettingsReport(Func<ProxyConfig> running, AdminAccess? access, TimeProvider time)
{
    private const string Operators = $"{nameof(ProxyConfig.Admin)}:{nameof(AdminOptions.OperatorsFile)}";

    // A changed users' file is not at all proxies at the same moment.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);

    private static readonly Task<string?> NoDigest = Task.FromResult<string?>(null);

    private readonly Lock _gate = new();
    private (ProxyConfig Config, Dictionary<string, string> Digests)? _settings;
    private (string Stamp, Task<string?> Digest)? _users;

    public NodeSettings Read()
    {
        var config = running();
        var role = string.Join(' ', config.Listeners.Select(listener => listener.Protocol).Distinct().Order());
        var comparesDirectory = !ComparedSettings.MayDiffer(config, nameof(config.Directory));
        lock (_gate)
        {
            if (_settings?.Config != config)
            {
                _settings = (config, ComparedSettings.DigestsOf(config));
            }

            var digests = new Dictionary<string, string>(_settings.Value.Digests);
            if (config.Admin.OperatorsFile.Length > 0 && access is not null && !ComparedSettings.MayDiffer(config, Operators))
            {
                digests[Operators] = Digests.Of(string.Join('\n', access.Operators.Select(OperatorsFile.LineOf).Order(StringComparer.Ordinal)));
            }

            var users = comparesDirectory ? UsersDigest(config) : NoDigest;
            return new(role, digests, users.IsCompletedSuccessfully ? users.Result : null) { ComparesDirectory = comparesDirectory, Reading = users };
        }
    }

    private static string? DigestOf(List<FileInfo> files)
    {
        try
        {
            return string.Concat(files.Select(file =>
            {
                using var content = file.OpenRead();
                return Digests.Of(content);
            }));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The directory reports a file that it cannot read.
            return null;
        }
    }

    // Kubernetes and others change a file by a link.
    private static FileInfo TargetOf(string path) =>
        new FileInfo(path) is { LinkTarget: not null } link ? new(link.ResolveLinkTarget(returnFinalTarget: true)!.FullName) : new(path);

    // A file may be large, so it is read in the background.
    private Task<string?> UsersDigest(ProxyConfig config)
    {
        var files = config.Directory.FindUsersFiles().Select(TargetOf).ToList();
        if (files.Count == 0 || files.Exists(file => !file.Exists))
        {
            return NoDigest;
        }

        var stamp = string.Join('\n', files.Select(file => $"{file.FullName} {file.Length} {file.LastWriteTimeUtc.Ticks}"));
        if (_users?.Stamp != stamp)
        {
            _users = (stamp, Task.Run(() => DigestOf(files)));
        }

        var isNew = files.Exists(file => (time.GetUtcNow() - file.LastWriteTimeUtc).Duration() < Settling);
        return isNew ? NoDigest : _users.Value.Digest;
    }
}
