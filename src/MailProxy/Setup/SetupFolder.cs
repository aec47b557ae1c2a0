using MailProxy.Directory.Editing;

namespace MailProxy.Setup;

/// <summary>The files that <c>mailproxy init</c> writes. They are written to the target folder only after the whole set has been validated.</summary>
/// <param name="mayReplace">True to replace a configuration that an operator has written.</param>
internal sealed class SetupFolder(string path, bool mayReplace)
{
    public const string Proxy = "proxy.json";
    public const string Store = "store.json";

    private readonly Dictionary<string, string> _files = [];

    public string Path => path;

    public string PathOf(string name) => System.IO.Path.Combine(path, name);

    /// <summary>
    /// True if a node's data belongs into a subfolder of this folder, because an ordinary user cannot make /var/lib/mailproxy. False for the service, and if
    /// the configuration that is replaced does not name this subfolder.
    /// </summary>
    public bool KeepsData(string configuration, string subfolder) => PathOf(Proxy) != DefaultFile.OfSystem
        && (!File.Exists(PathOf(configuration)) || File.ReadAllText(PathOf(configuration)).Contains($"\"{subfolder}\"", StringComparison.Ordinal));

    /// <exception cref="IOException">The folder has a configuration that must not be replaced.</exception>
    public void RequireFree()
    {
        if (!mayReplace && Array.Find([Proxy, Store], name => File.Exists(PathOf(name)) && !IsExample(name)) is { } taken)
        {
            throw new IOException($"{PathOf(taken)} exists already. To write a new one, add --replace: the old file is then kept as {taken}.old.");
        }
    }

    public void Add(string name, string text) => _files[name] = text;

    /// <summary>Adds a file, unless the folder has it already. Secrets are never replaced.</summary>
    public void AddIfMissing(string name, Func<string> text) => _files[name] = File.Exists(PathOf(name)) ? File.ReadAllText(PathOf(name)) : text();

    /// <summary>Checks the files in a temporary folder, then writes them. Returns the names of the files that have changed.</summary>
    /// <exception cref="InvalidConfigurationException">A node would not start with these files.</exception>
    public async Task<IReadOnlyList<string>> WriteAsync(CancellationToken stop)
    {
        await CheckAsync(stop);
        System.IO.Directory.CreateDirectory(path);
        string[] changed = [.. _files.Keys.Where(name => !File.Exists(PathOf(name)) || File.ReadAllText(PathOf(name)) != _files[name])];
        foreach (var name in changed)
        {
            if (File.Exists(PathOf(name)) && !IsExample(name))
            {
                File.Copy(PathOf(name), FreeName(PathOf(name) + ".old"));
            }

            using var file = await FileLock.TakeAsync(PathOf(name), TimeProvider.System, stop);
            file.Replace(Encoding.UTF8.GetBytes(_files[name]));
        }

        return changed;
    }

    private static string FreeName(string wanted) =>
        Enumerable.Range(1, int.MaxValue - 1).Select(number => number == 1 ? wanted : $"{wanted}{number}").First(name => !File.Exists(name));

    private async Task CheckAsync(CancellationToken stop)
    {
        // The files contain secrets. That is safe, because only the owner can open this temporary folder.
        var draft = System.IO.Directory.CreateTempSubdirectory("mailproxy-init-");
        try
        {
            foreach (var (name, text) in _files)
            {
                await File.WriteAllTextAsync(System.IO.Path.Combine(draft.FullName, name), text, stop);
            }

            // This users file is only a placeholder for the check. The real file needs a domain, which is not known yet. The first "mailproxy user add" creates
            // it.
            await File.WriteAllTextAsync(System.IO.Path.Combine(draft.FullName, "users.json"), """{ "domains": ["example.org"], "users": [] }""", stop);
            await ProxyHost.TryAsync(ConfigurationLoader.Load<ProxyConfig>(System.IO.Path.Combine(draft.FullName, Proxy), []));
            if (_files.ContainsKey(Store))
            {
                StoreHost.Try(ConfigurationLoader.Load<StoreConfig>(System.IO.Path.Combine(draft.FullName, Store), []));
            }
        }
        catch (InvalidConfigurationException exception)
        {
            throw new InvalidConfigurationException("Nothing was written, because the configuration would have errors", exception.Errors);
        }
        finally
        {
            draft.Delete(recursive: true);
        }
    }

    // Returns true if the file is the unchanged example that the package installs as the initial configuration.
    private bool IsExample(string name)
    {
        using var example = new StreamReader(typeof(SetupFolder).Assembly.GetManifestResourceStream("proxy-single.json")!);
        return name == Proxy && File.ReadAllText(PathOf(name)) == example.ReadToEnd();
    }
}
