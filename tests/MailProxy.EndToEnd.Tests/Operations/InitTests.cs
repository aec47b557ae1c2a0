using MailProxy.EndToEnd.Tests.Certificates;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.MoveApi;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>Tests <c>mailproxy init</c>. The package tests and FirstPagesTests start nodes with the configurations that it writes.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class InitTests : IDisposable
{
    // Nothing listens at this address.
    private const string Flags = "--host-name mail.example.org --store-address 127.0.0.77";

    private static readonly string Program = string.Join(' ', MailProxyProcess.Command);

    private readonly OpenSslFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("--store cyrus --users file --certificate self-signed", "\"Id\": \"cyrus\"")]
    [InlineData("--store dovecot --users http://127.0.0.1:9000/auth --certificate own.crt", "own.key")]
    [InlineData("--store dovecot --users http://127.0.0.1:9000/auth --certificate self-signed", "\"ChecksPasswords\": false")]
    [InlineData("--store reference --users http://127.0.0.1:9000/auth --checks-passwords yes", "\"ChecksPasswords\": true")]
    [InlineData("--store reference --users file --certificate acme --acme-server https://ca.example/directory", "ca.example")]
    public async Task The_files_pass_the_check_and_only_owner_and_group_can_read_them(string answers, string expected)
    {
        var output = await _files.RunAsync($"""
            issue own ec mail.example.org
            {Program} init --folder etc {Flags} {answers} < /dev/null
            echo secret | {Program} user add alice@example.org --users etc/users.json
            for file in etc/proxy.json $(ls etc/store.json); do {Program} check $file; done
            echo "Readable for all: [$(find etc -type f -perm /o=r)]"
            cat etc/proxy.json
            """);
        Assert.Contains(expected, output, StringComparison.Ordinal);
        Assert.Contains("Readable for all: []", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Data_goes_into_the_chosen_folder_unless_the_replaced_configuration_had_it_elsewhere()
    {
        var init = $"{Program} init --folder . {Flags} --store reference --users file --certificate acme --acme-server https://ca.example/directory";
        var output = await _files.RunAsync($"""
            {init} < /dev/null > /dev/null; grep -h -e '"Data"' -e '"Acme"' store.json proxy.json
            sed -i 's|"mail"|"/var/lib/mailproxy"|' store.json
            {init} --replace < /dev/null > /dev/null; grep -h -e '"Data"' -e '"Acme"' store.json proxy.json
            """);
        Assert.Matches("""(?s)"Data": "mail".*"Folder": "acme".*"Data": "/var/lib/mailproxy".*"Folder": "acme" """, output);
    }

    [Fact]
    public async Task A_web_server_on_the_port_for_acme_is_a_warning()
    {
        ForeignProgram.Require("unshare", "ip", "python3");
        var output = await _files.RunAsync($"""
            {ShellWord.Of(Namespaces.Tool)} new --map-root-user --net -- \
              python3 -c 'import socket, subprocess, sys; web = socket.create_server(("", 80)); subprocess.run(sys.argv[1:])' \
              {Program} init --folder etc {Flags} --store reference --users file --certificate acme --acme-server https://ca.example/directory < /dev/null
            """);
        Assert.Matches("Warning: ACME needs a port.*:80.*set Acme:Listen", output);
    }

    [Fact]
    public async Task A_configuration_is_replaced_only_on_request_and_nothing_is_lost()
    {
        var init = $"{Program} init --folder . {Flags} --store dovecot --users file --certificate self-signed";
        var output = await _files.RunAsync($"""
            {init} > /dev/null; echo '// mine' >> proxy.json; cp admin.token token; cp tls.key key
            {init} 2>&1 || echo "refused with $?"
            {init} --replace; cmp admin.token token; cmp tls.key.old key; tail -n 1 proxy.json.old
            """);
        Assert.Matches("(?s)exists already.*refused with 1.*Checked and written.*// mine", output);
    }

    [Theory]
    [InlineData("", "", "--host-name: this question needs an answer")]
    [InlineData("", "mail.example.org\\nexchange", "--store: 'exchange' is not dovecot, cyrus or reference")]
    [InlineData("--host-name 'a\",\"b'", "", "is neither a host name nor an IP address")]
    [InlineData(Flags + " --store reference --users http://127.0.0.1:9000/auth", "", "--checks-passwords: the reference store has no passwords")]
    [InlineData(Flags + " --store dovecot --users ldap", "", "For LDAP or SQL, take file now")]
    [InlineData(Flags + " --certificate none.pem", "", "--certificate: There is no file")]
    [InlineData(Flags + " --listen everywhere", "", "--listen: 'everywhere' is not an IP address")]
    [InlineData(Flags + " --certificate acme --acme-server nonsense", "", "Nothing was written, because the configuration would have errors")]
    public async Task A_wrong_answer_is_explained_and_nothing_is_written(string options, string typed, string expected)
    {
        var output = await _files.RunAsync($"printf '{typed}' | {Program} init --folder etc {options} 2>&1 || echo \"refused with $?\"; test ! -e etc");
        Assert.Contains(expected, output, StringComparison.Ordinal);
        Assert.Contains("refused with 1", output, StringComparison.Ordinal);
    }
}
