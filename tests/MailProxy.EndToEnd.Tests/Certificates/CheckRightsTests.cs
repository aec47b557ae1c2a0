using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Hosting.Systemd;
using MailProxy.MoveApi;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Certificates;

/// <summary><c>mailproxy check</c>, run by root, reads files as the service's user.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class CheckRightsTests : IDisposable
{
    private readonly OpenSslFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("true", "a valid proxy configuration.")]
    [InlineData("chmod 600 mail.key", "(?s)Tls:Key: .*mail.key' cannot be read.*read as the user nobody.*refused with 1")]
    [InlineData("chmod 700 more/a", "Warning: .*more/a' cannot be read")]
    [InlineData("chmod 700 more", "Warning: .*more' cannot be read")]
    public async Task Files_are_judged_by_the_rights_of_the_user(string change, string expected)
    {
        Assert.Matches(expected, await RunAsync(change, "mailproxy check proxy.json --user nobody $settings"));
    }

    [Fact]
    public async Task The_file_of_a_service_is_checked_as_its_user_with_its_credentials() => Assert.Matches(
        "(?s)mail.key' cannot be read.*refused with 1.*a valid proxy configuration.\nsystemd\n$",
        await RunAsync("chmod 600 mail.key", """
            mount -t tmpfs none /run; mkdir -p /run/systemd/system; unit=/run/systemd/system/mailproxy-proxy.service
            printf "User=nobody\nExecStart=mailproxy proxy --config $PWD/proxy.json\n" > $unit
            mailproxy check proxy.json $settings || echo "refused with $?"
            echo "LoadCredential=mail.key:$PWD/mail.key" >> $unit
            (umask 077; mailproxy check proxy.json $settings); ls /run
            """));

    [Fact]
    public async Task A_drop_in_changes_the_user_the_groups_and_the_credentials()
    {
        await _files.RunAsync($"""
            mkdir -p lib/a.service.d etc/a.service.d; touch key
            printf '[Service]\nUser=mailproxy\nGroup=mailproxy\nSupplementaryGroups=old\nExecStart=/x proxy \\\n --config /srv/a.json\n' > lib/a.service
            printf 'User=hidden\n' > lib/a.service.d/2.conf
            printf 'User = mail\n#User=comment\nGroup=\nSupplementaryGroups=\nSupplementaryGroups=ssl-cert adm\n' > etc/a.service.d/1.conf
            printf 'LoadCredential=tls.key:{_files.File("key")}\nLoadCredential=gone:{_files.File("gone")}\n' > etc/a.service.d/2.conf
            """);
        var unit = new ServiceUnit("a.service", [_files.File("etc"), _files.File("lib")]);
        Assert.Equal(("mail", null, true, false), (unit.User, unit.Group, unit.StartsWith("/srv/a.json"), unit.StartsWith("/srv/a")));
        Assert.Equal(["ssl-cert", "adm"], unit.SupplementaryGroups);
        Assert.Equal([("tls.key", _files.File("key"))], unit.CredentialFiles);
    }

    // Runs commands with mounts of their own. The user may not be able to enter the folder of the build, so the program is mounted in another place.
    private async Task<string> RunAsync(string change, string commands)
    {
        ForeignProgram.Require("setpriv", "unshare");
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can become another user");
        await SmallProxy.ConfigureAsync(_files.Folder, "portable", 1);
        var program = MailProxyProcess.Packed ?? Path.GetDirectoryName(MailProxyProcess.Command[^1])!;
        await File.WriteAllTextAsync(_files.File("commands"), $$"""
            mount --bind {{program}} program
            mailproxy() { {{string.Join(' ', MailProxyProcess.Command).Replace(program, _files.File("program") + "/", StringComparison.Ordinal)}} "$@"; }
            settings="--set Listeners:0:Tls=implicit --set Tls:Certificate=mail.crt --set Tls:Key=mail.key --set Tls:Folder=more"
            {{commands}}
            """);
        return await _files.RunAsync($"""
            mkdir -p program more/a; issue ca ec CA; issue mail ec mail.example.org ca; issue more/a/tls ec a.example ca; chmod -R a+rX .; {change}
            {ShellWord.Of(Namespaces.Tool)} new --mount -- sh -e commands 2>&1 || echo "refused with $?"
            """);
    }
}
