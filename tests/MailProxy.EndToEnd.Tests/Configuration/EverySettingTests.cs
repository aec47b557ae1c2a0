using System.Text.Json.Nodes;
using MailProxy.Configuration;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Hosting;
using MailProxy.Nodes.Configuration;
using MailProxy.Nodes.Configuration.Reading;
using MailProxy.Nodes.Reloading;
using MailProxy.Store.Hosting;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>
/// Tries each documented setting with values that people and template tools write. Each value must be accepted, or refused with a clear message. An accepted
/// configuration must start.
/// </summary>
public sealed class EverySettingTests : IDisposable
{
    internal const string Proxy = """
        {
          "Node": { "Name": "proxy-1", "HostName": "mail.example.org" },
          "Transport": "portable",
          "Listeners": [ { "Protocol": "imap", "Address": "127.0.0.1", "Port": 0, "Tls": "none" } ],
          "Directory": { "Provider": "static", "Static": { "Password": "{PLAIN}secret" } },
          "Routing": { "Mode": "static", "Stores": [ { "Id": "store-1", "Address": "127.0.0.1", "Ports": { "imap": 143 }, "Tls": "none" } ] },
          "Stores": { "Login": "password" }
        }
        """;

    internal const string Store = """
        {
          "Node": { "Name": "store-1", "HostName": "store-1.mail.example.org" },
          "Store": { "Data": "data" },
          "Listeners": [ { "Protocol": "imap", "Address": "127.0.0.1", "Port": 0, "Tls": "none" } ],
          "Access": { "MasterUser": "proxy", "MasterPasswordFile": "master.password" }
        }
        """;

    // Each value is valid for some settings and invalid for others.
    private static readonly string[] Odd =
        ["\"\"", "\"x\"", "0", "-1", "1", "2147483647", "9223372036854775807", "true", "\"1ms\"", "\"300d\"", "[]", "[{}]", "[\"\"]", "{}"];

    private readonly TempDirectory _folder = new();

    public EverySettingTests() => ExampleFiles.Make(_folder);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(typeof(ProxyConfig))]
    [InlineData(typeof(StoreConfig))]
    [Trait(Tier.Name, Tier.Slow)]
    public void A_null_value_is_the_same_as_a_missing_one(Type type)
    {
        var settings = Paths(type).ToList();
        Assert.True(settings.Count > 50, $"only {settings.Count} settings were found");
        Assert.All(settings, path =>
        {
            var (without, with) = (Load(type, With(type, path, null, isRemoved: true)), Load(type, With(type, path, null)));
            Assert.Equal(without.Errors, with.Errors);
            Assert.Empty(without.Config is null ? [] : SettingChanges.Between(without.Config, with.Config!));
        });
    }

    [Theory]
    [InlineData(typeof(ProxyConfig))]
    [InlineData(typeof(StoreConfig))]
    [Trait(Tier.Name, Tier.Long)]
    public async Task Odd_values_are_either_refused_with_a_message_or_work(Type type)
    {
        var accepted = 0;
        foreach (var path in Paths(type))
        {
            // The distinct configurations tried so far. Many of the odd values give the same configuration.
            var tried = new List<INodeConfig>();
            foreach (var value in Odd)
            {
                var text = With(type, path, JsonNode.Parse(value));
                try
                {
                    var (config, errors) = Load(type, text);
                    Assert.True(config is not null || errors.Count > 0);
                    if (config is not null && !tried.Exists(other => SettingChanges.Between(other, config).Count == 0))
                    {
                        tried.Add(config);
                        await TryAsync(config);
                        accepted++;
                    }
                }
                catch (Exception exception) when (exception is not Xunit.Sdk.XunitException)
                {
                    Assert.Fail($"{path} = {value}: {exception}");
                }
            }
        }

        Assert.True(accepted > 50, $"only {accepted} were accepted");
    }

    [Theory]
    [InlineData(typeof(ProxyConfig))]
    [InlineData(typeof(StoreConfig))]
    public void A_relative_file_name_is_relative_to_the_configuration_file(Type type)
    {
        string[] endings = ["File", "Folder", "Path", "Authorities"];
        var settings = Paths(type).Where(path => Array.Exists(endings, ending => path.EndsWith(ending, StringComparison.Ordinal))).ToList();
        var file = _folder.File("node.json");
        var tried = 0;
        foreach (var path in settings)
        {
            File.WriteAllText(file, With(type, path, "some-name"));
            object? value = type == typeof(ProxyConfig)
                ? ConfigurationLoader.LoadWithoutValidation<ProxyConfig>(file, []) : ConfigurationLoader.LoadWithoutValidation<StoreConfig>(file, []);
            foreach (var step in path.Split(':'))
            {
                value = value is System.Collections.IList list ? list.Cast<object>().FirstOrDefault() : value?.GetType().GetProperty(step)!.GetValue(value);
            }

            // Directory:File is a section.
            if (value is string name)
            {
                Assert.Equal($"{path} = {_folder.File("some-name")}", $"{path} = {name}");
                tried++;
            }
        }

        Assert.True(tried > 8, $"only {tried} settings were tried");
    }

    private static async Task TryAsync(INodeConfig config)
    {
        if (config is ProxyConfig proxy)
        {
            await ProxyHost.TryAsync(proxy);
        }
        else
        {
            StoreHost.Try((StoreConfig)config);
        }
    }

    // Returns the paths of all sections, lists, list entries, and the settings in them.
    internal static IEnumerable<string> Paths(Type section, string prefix = "") => SettingNames.Of(section).SelectMany(property =>
    {
        var path = prefix + property.Name;
        var type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
        return SettingNames.IsValue(type) ? [path]
            : SettingNames.KeyType(type) is { } key ? Enum.GetNames(key).Select(name => $"{path}:{name.ToLowerInvariant()}").Prepend(path)
            : SettingNames.ElementType(type) is { } element
            ? (SettingNames.IsValue(element) ? [] : Paths(element, path + ":0:")).Prepend(path + ":0").Prepend(path)
            : Paths(type, path + ":").Prepend(path);
    });

    private static string With(Type type, string path, JsonNode? value, bool isRemoved = false)
    {
        var root = JsonNode.Parse(type == typeof(ProxyConfig) ? Proxy : Store)!;

        // Add TLS only for TLS settings, because reading a key takes as long as everything else together.
        if (path.StartsWith("Tls", StringComparison.Ordinal))
        {
            root["Tls"] = new JsonObject { ["Certificate"] = "tls.crt", ["Key"] = "tls.key", ["ClientAuthorities"] = "proxies-ca.pem" };
            root["Listeners"]![0]!["Tls"] = "implicit";
        }

        var node = root;
        var steps = path.Split(':');
        for (var i = 0; i < steps.Length; i++)
        {
            if (node is JsonArray list)
            {
                if (list.Count == 0)
                {
                    list.Add(null);
                }

                if (i == steps.Length - 1)
                {
                    list[0] = value;
                    if (isRemoved)
                    {
                        list.RemoveAt(0);
                    }

                    break;
                }

                node = list[0] ??= new JsonObject();
                continue;
            }

            var group = (JsonObject)node;
            if (i == steps.Length - 1)
            {
                group[steps[i]] = value;
                if (isRemoved)
                {
                    group.Remove(steps[i]);
                }

                break;
            }

            node = group[steps[i]] ??= steps[i + 1] == "0" ? new JsonArray() : new JsonObject();
        }

        return root.ToJsonString();
    }

    private (INodeConfig? Config, IReadOnlyList<string> Errors) Load(Type type, string text)
    {
        var file = _folder.File("node.json");
        File.WriteAllText(file, text);
        try
        {
            return (type == typeof(ProxyConfig) ? ConfigurationLoader.Load<ProxyConfig>(file, []) : ConfigurationLoader.Load<StoreConfig>(file, []), []);
        }
        catch (InvalidConfigurationException exception)
        {
            // Remove the line number, because errors about a missing setting have none.
            return (null, [.. exception.Errors.Select(error => error.StartsWith("line 1, ", StringComparison.Ordinal) ? error[8..] : error)]);
        }
    }
}
