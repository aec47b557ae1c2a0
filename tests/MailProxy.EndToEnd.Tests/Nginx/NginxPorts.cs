namespace MailProxy.EndToEnd.Tests.Nginx;

/// <summary>The ports of an nginx on 127.0.0.1.</summary>
internal sealed record NginxPorts(int Imap, int Pop3, int Smtp, int Imaps);
