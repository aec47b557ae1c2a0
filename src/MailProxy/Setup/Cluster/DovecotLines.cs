using System.Security.Cryptography;

namespace MailProxy.Setup.Cluster;

/// <summary>What an existing Dovecot needs beside its own configuration. Its users, mail and ports stay as they are.</summary>
internal static class DovecotLines
{
    // Not 24, where the server's own MTA may deliver.
    public const int LmtpPort = 2424;
    public const int DsyncPort = 2425;
    public const int DoveadmPort = 2480;
    public const string DoveadmPassword = "doveadm.password";

    private const string MasterUser = "mailproxy";
    private const string MovesUser = "mailproxy-moves";
    private const string Folder = "dovecot/mailproxy";
    private const string Installed = $"/etc/{Folder}";

    private const string ProxiesPassdb23 = $$"""
        # The proxies' account. The user's own passdb is asked next, so that a suspension there refuses the login.
        passdb {
          driver = passwd-file
          master = yes
          args = username_format=%n {{Installed}}/masters
          result_success = continue
        }
        """;

    private const string ProxiesPassdb24 = $$"""
        # The proxies' account. The user's own passdb is asked next, so that a suspension there refuses the login.
        passdb mailproxy {
          driver = passwd-file
          master = yes
          auth_username_format = %{user | username}
          passwd_file_path = {{Installed}}/masters
          result_success = continue
        }
        """;

    private const string NoProxiesPassdb = "# The proxies log in with the users' own passwords.";

    private const string Unit = $"""
        # {MachineFolder.Heading}
        # Dovecot does not start before this machine has the address of the cluster's ports, which may come late by DHCP or a VPN.
        [Unit]
        StartLimitIntervalSec=0

        [Service]
        Restart=on-failure
        RestartSec=2
        """;

    /// <summary>The proxies ask for this name (SNI), so mail programs go on getting the server's own certificate.</summary>
    public static string CertificateNameOf(ClusterMachine dovecot) => $"{dovecot.Name}.stores.mailproxy.internal";

    public static string PasswordFileOf(ClusterMachine dovecot) => $"{dovecot.Name}.master.password";

    /// <summary>Both accounts have the same password. Only that of an operations node reaches suspended users.</summary>
    public static string MasterUserOf(ClusterMachine node) => node.Is(MachineRole.Operations) ? MovesUser : MasterUser;

    public static void Add(ClusterFile cluster, MachineFolder folder)
    {
        var machine = folder.Machine;
        var proxies = cluster.With(MachineRole.Proxy).SelectMany(proxy => proxy.Addresses).ToList();
        var login = cluster.Proxy.Stores.Access.Find(access => access.Store == machine.Name)?.Login;
        var getsPasswords = login == StoreLoginMethod.Password;

        // The password has 192 random bits, so a slow hash would only make each login slow.
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(folder.Secrets.Password(PasswordFileOf(machine))));
        var fields = folder.Secrets.HasSeparateRights ? $"::::::allow_real_nets={string.Join(',', MasterClientsOf(cluster, machine))}" : "";
        folder.Add($"{Folder}/masters", $"{MasterUser}:{{SHA256}}{Convert.ToBase64String(hash)}{fields}");

        // Dovecot would take a line end for a part of the password.
        folder.Files[$"{Folder}/{DoveadmPassword}"] = Encoding.UTF8.GetBytes(folder.Secrets.Password(DoveadmPassword));
        folder.AddAuthority(Folder, ClusterCertificates.OfStores);
        folder.AddCertificate($"{Folder}/dovecot", ClusterCertificates.OfStores, NamesOf(machine));
        folder.Add("systemd/system/dovecot.service.d/mailproxy.conf", Unit);
        folder.Add($"{Folder}/2.3.conf", $$"""
            # {{MachineFolder.Heading}}
            protocols = $protocols lmtp
            login_trusted_networks = $login_trusted_networks {{string.Join(' ', proxies)}}

            {{(getsPasswords ? NoProxiesPassdb : ProxiesPassdb23)}}

            # The account for moves opens every mailbox, also a suspended user's, with the rights of its owner.
            passdb {
              driver = passwd-file
              master = yes
              username_filter = {{MovesUser}} {{MovesUser}}@*
              args = username_format={{MasterUser}} {{Installed}}/masters
            }
            plugin {
              acl_user = %u
            }

            {{SharedLogins("service_count = 0\n  vsz_limit = 0")}}

            {{Ports(machine, "address", $"ssl_cert = <{Installed}/dovecot.crt\n  ssl_key = <{Installed}/dovecot.key")}}
            """);
        folder.Add($"{Folder}/2.4.conf", $$"""
            # {{MachineFolder.Heading}}
            protocols {
              lmtp = yes
            }
            login_trusted_networks {
              {{string.Join("\n  ", proxies.Select(proxy => $"{proxy} = yes"))}}
            }

            {{(getsPasswords ? NoProxiesPassdb : ProxiesPassdb24)}}

            # The account for moves opens every mailbox, also a suspended user's, with the rights of its owner.
            passdb {{MovesUser}} {
              driver = passwd-file
              master = yes
              username_filter = {{MovesUser}} {{MovesUser}}@*
              auth_username_format = {{MasterUser}}
              passwd_file_path = {{Installed}}/masters
            }
            acl_user = %{user}

            # For doveadm fs. Without mail_ext_attachment_path, this does not change how mail is stored.
            mail_ext_attachment {
              fs posix {
              }
            }

            {{SharedLogins("restart_request_count = unlimited\n  vsz_limit = unlimited")}}

            {{Ports(machine, "listen", $"ssl_server_cert_file = {Installed}/dovecot.crt\n  ssl_server_key_file = {Installed}/dovecot.key")}}
            """);
    }

    // dsync of Dovecot 2.3 looks for an IPv6 address among the DNS names, with its brackets.
    private static string[] NamesOf(ClusterMachine dovecot) => dovecot.IsIpV6
        ? [CertificateNameOf(dovecot), dovecot.Address, $"[{dovecot.Address}]"]
        : [CertificateNameOf(dovecot), dovecot.Address];

    // The server's own address lets its administrator try the account.
    private static IEnumerable<string> MasterClientsOf(ClusterFile cluster, ClusterMachine dovecot) =>
        cluster.Machines.Where(machine => machine.RunsProxy).Append(dovecot).SelectMany(machine => machine.Addresses);

    // These lines come last, so any figure for vsz_limit could lower the operator's own.
    private static string SharedLogins(string settings) => $$"""
        # Sessions share the login processes, whose memory client_limit bounds. Only such a process can resume the proxies' TLS sessions.
        service imap-login {
          {{settings}}
        }
        service pop3-login {
          {{settings}}
        }
        """;

    private static string Ports(ClusterMachine machine, string listen, string certificate) => $$"""
        # A new proxy or certificate needs a reload, which must not end the sessions.
        shutdown_clients = no

        # LMTP has no login, so a firewall must keep all but the cluster from this port.
        service lmtp {
          inet_listener mailproxy {
            {{listen}} = {{machine.Address}}
            port = {{LmtpPort}}
          }
        }

        # For moves.
        doveadm_password = <{{Installed}}/{{DoveadmPassword}}
        service doveadm {
          inet_listener mailproxy {
            {{listen}} = {{machine.Address}}
            port = {{DsyncPort}}
            ssl = yes
          }
          inet_listener http {
            {{listen}} = {{machine.Address}}
            port = {{DoveadmPort}}
            ssl = yes
          }
        }

        # The cluster's certificate. Mail programs do not ask for this name, and get the server's own.
        local_name {{CertificateNameOf(machine)}} {
          {{certificate}}
        }
        protocol lmtp {
          {{certificate}}
        }
        protocol doveadm {
          {{certificate}}
          ssl_client_ca_file = {{Installed}}/{{ClusterCertificates.OfStores}}
        }
        """;
}
