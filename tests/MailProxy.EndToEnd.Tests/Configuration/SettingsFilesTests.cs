using System.Text.Encodings.Web;
using System.Text.Json;
using MailProxy.Configuration;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Store.Hosting;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>
/// Checks that the schemas in config/, the pages of settings and docs/commands.md match the program.
/// With WRITE_SETTINGS=1 in the environment, the test writes these files.
/// </summary>
public sealed class SettingsFilesTests
{
    public const string Command = "WRITE_SETTINGS=1 dotnet run -c Release --project tests/MailProxy.EndToEnd.Tests -- -class '*SettingsFilesTests'";

    private static readonly JsonSerializerOptions Indented =
        new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    [Theory]
    [InlineData("config/proxy.schema.json")]
    [InlineData("config/store.schema.json")]
    [InlineData("docs/commands.md")]
    public void The_file_is_what_the_options_say(string name)
    {
        var text = name switch
        {
            "config/proxy.schema.json" => SettingsSchema.Write(typeof(ProxyConfig), "proxy").ToJsonString(Indented) + "\n",
            "config/store.schema.json" => SettingsSchema.Write(typeof(StoreConfig), "store").ToJsonString(Indented) + "\n",
            _ => CommandsPage.Write(),
        };
        Compare(name, text);
    }

    [Fact]
    public void The_pages_of_settings_are_what_the_options_say() => Assert.All(SettingsPage.Write(), page => Compare($"docs/{page.Key}", page.Value));

    private static void Compare(string name, string text)
    {
        var file = Path.Combine(ExampleFiles.Source, "..", name);
        if (Environment.GetEnvironmentVariable("WRITE_SETTINGS") == "1")
        {
            File.WriteAllText(file, text);
        }

        Assert.True(File.Exists(file) && File.ReadAllText(file) == text, $"{name} is not what the option types say. Run: {Command}");
    }
}
