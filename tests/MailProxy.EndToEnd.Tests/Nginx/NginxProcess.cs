using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Nginx;

/// <summary>A real nginx mail proxy as a child process, never the system's service.</summary>
internal sealed class NginxProcess : NginxServer
{
    private const string Module = "/usr/lib/nginx/modules/ngx_mail_module.so";

    private NginxProcess(TempDirectory folder, string authUrl, NginxPorts ports)
        : base(folder, Format(folder, authUrl, ports)) => Ports = ports;

    public NginxPorts Ports { get; }

    /// <summary>Skips the test if nginx or its mail module is missing.</summary>
    public static void Require()
    {
        ForeignProgram.Require("nginx");
        Assert.SkipUnless(File.Exists(Module), "libnginx-mod-mail is not installed");
    }

    /// <summary>Starts nginx in its own folder with this auth_http service, and waits until its ports are open.</summary>
    public static async Task<NginxProcess> StartAsync(TempDirectory folder, string authUrl, TestAuthority authority)
    {
        using var certificate = authority.Server();
        await File.WriteAllTextAsync(folder.File("nginx.crt"), certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(
            folder.File("nginx.key"),
            System.Security.Cryptography.X509Certificates.ECDsaCertificateExtensions.GetECDsaPrivateKey(certificate)!.ExportPkcs8PrivateKeyPem());
        var ports = new NginxPorts(HeldPort.Take(), HeldPort.Take(), HeldPort.Take(), HeldPort.Take());
        var process = new NginxProcess(folder, authUrl, ports);
        await process.ListensAsync();
        return process;
    }

    private static string Format(TempDirectory folder, string authUrl, NginxPorts ports) =>
        $$"""
        load_module {{Module}};
        mail {
          server_name mail.example.org;
          auth_http {{authUrl}};
          auth_http_header X-Auth-Key k-17;
          auth_http_timeout 10s;
          proxy_pass_error_message on;
          imap_auth login plain;
          pop3_auth plain;
          smtp_auth login plain none;
          ssl_protocols TLSv1.2 TLSv1.3;
          ssl_certificate {{folder.File("nginx.crt")}};
          ssl_certificate_key {{folder.File("nginx.key")}};
          server { listen 127.0.0.1:{{ports.Imap}}; protocol imap; }
          server { listen 127.0.0.1:{{ports.Pop3}}; protocol pop3; }
          server { listen 127.0.0.1:{{ports.Smtp}}; protocol smtp; proxy_smtp_auth on; xclient off; }
          server { listen 127.0.0.1:{{ports.Imaps}} ssl; protocol imap; }
        }
        """;
}
