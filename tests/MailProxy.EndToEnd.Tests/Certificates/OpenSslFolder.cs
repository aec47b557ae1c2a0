using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Certificates;

/// <summary>A folder in which the program openssl makes certificates and connects to a proxy.</summary>
internal sealed class OpenSslFolder : IDisposable
{
    // The shell function "issue FILE KEY-TYPE NAME [CA] [OPTION...]" writes the key to FILE.key. It writes the new certificate to FILE.crt, followed by the
    // CA's certificate. If the argument CA is missing, the new certificate is itself a CA.
    private const string Functions = """
        issue() {
          local file=$1 key="-newkey rsa:2048" name=$3 signer=
          [ $2 = rsa ] || key="-newkey ec -pkeyopt ec_paramgen_curve:P-256"
          [ -z "${4:-}" ] || signer="-CA $4.crt -CAkey $4.key -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:$name"
          openssl req -x509 -nodes -days 90 $key -subj "/CN=$name" $signer -keyout $file.key -out $file.crt "${@:5}" 2> /dev/null
          [ -z "${4:-}" ] || cat $4.crt >> $file.crt
        }

        """;

    public TempDirectory Folder { get; } = new();

    public string File(string name) => Folder.File(name);

    public async Task<string> RunAsync(string commands)
    {
        ForeignProgram.Require("openssl");
        return (await ForeignProgram.RunAsync("bash", ["-ec", $"{Functions}cd {Folder.Path}\n{commands}"])).Expect(0).Output;
    }

    /// <summary>Returns all that <c>openssl s_client</c> prints, whether the handshake succeeds or not.</summary>
    public Task<string> ConnectAsync(int port, string options) => RunAsync($"openssl s_client -connect 127.0.0.1:{port} {options} < /dev/null 2>&1 || true");

    public void Dispose() => Folder.Dispose();
}
