using System.Security.Cryptography.X509Certificates;
using MailProxy.Testing;
using MailProxy.Transport.Tests.Tls.Tickets;
using MailProxy.Transport.Tls;
using MailProxy.Transport.Tls.Tickets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Transport.Tests.Tls;

public sealed class ServerTlsFilesTests : IDisposable
{
    private readonly TestFiles _files = new();
    private readonly TempDirectory _tickets = new();
    private readonly RecordingLogger _log = new();
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));

    public void Dispose()
    {
        _files.Dispose();
        _tickets.Dispose();
    }

    [Fact]
    public void A_renewed_certificate_is_used_after_the_next_check()
    {
        using var files = Open(_files.Options("one"));
        var before = files.Tls.Current;
        _files.Renew("one");
        _time.Advance(ServerTlsFiles.Interval - TimeSpan.FromSeconds(1));
        Assert.Same(before, files.Tls.Current);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.NotEqual(Thumbprint(before), Thumbprint(files.Tls.Current));
        Assert.StartsWith("TLS files were reloaded: one.example.org, valid until 2099-01-01", Assert.Single(_log.Entries).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Unchanged_files_are_not_reloaded()
    {
        using var files = Open(_files.Options("one"));
        var before = files.Tls.Current;
        _time.Advance(ServerTlsFiles.Interval * 10);
        Assert.Same(before, files.Tls.Current);

        // A reload by SIGHUP also logs nothing if the files are unchanged.
        files.Reload();
        Assert.Empty(_log.Entries);
    }

    [Fact]
    public void SIGHUP_reloads_the_files_at_once()
    {
        using var files = Open(_files.Options("one"));
        _files.Renew("one");
        var before = Thumbprint(files.Tls.Current);
        files.Reload();
        Assert.NotEqual(before, Thumbprint(files.Tls.Current));
    }

    [Fact]
    public void An_invalid_file_is_logged_once_and_the_old_settings_stay_until_it_is_fixed()
    {
        var options = _files.Options("one");
        using var files = Open(options);
        var before = files.Tls.Current;
        File.WriteAllText(options.Certificate!, "half a certific");
        _time.Advance(ServerTlsFiles.Interval * 3);
        Assert.Same(before, files.Tls.Current);
        var (level, message, _) = Assert.Single(_log.Entries);
        Assert.Equal(LogLevel.Error, level);
        Assert.Contains(options.Certificate!, message, StringComparison.Ordinal);
        _files.Renew("one");
        _time.Advance(ServerTlsFiles.Interval);
        Assert.NotSame(before, files.Tls.Current);
    }

    [Fact]
    public void An_expired_certificate_does_not_replace_a_valid_one()
    {
        using var files = Open(_files.Options("one"));
        var before = files.Tls.Current;
        _files.Renew("one", _time.GetUtcNow().AddDays(-3));
        files.Reload();
        Assert.Same(before, files.Tls.Current);
        Assert.Contains("one.pem' expired at 2025-12-30 03:04:05Z, 3 days ago.", files.Refusal, StringComparison.Ordinal);
        Assert.Contains(files.Refusal!, Assert.Single(_log.Entries).Text, StringComparison.Ordinal);
        _files.Renew("one");
        files.Reload();
        Assert.NotSame(before, files.Tls.Current);
        Assert.Null(files.Refusal);
    }

    [Fact]
    public void A_certificate_that_expired_before_the_start_is_used_until_it_is_replaced()
    {
        _files.Options("one");
        var (certificate, key) = _files.Renew("one", _time.GetUtcNow().AddDays(-3));
        using var files = Open(new TlsOptions { Certificate = certificate, Key = key });
        var before = files.Tls.Current;
        _files.Renew("one", _time.GetUtcNow().AddDays(-1));
        files.Reload();
        Assert.NotSame(before, files.Tls.Current);
        Assert.Contains(
            _log.Entries, entry => entry.Level == LogLevel.Warning && entry.Text.Contains("one.pem expired at 2026-01-01", StringComparison.Ordinal));
    }

    [Fact]
    public void A_new_certificate_is_not_used_before_its_key_arrives()
    {
        var options = _files.Options("one");
        using var files = Open(options);
        var (before, key) = (files.Tls.Current, File.ReadAllText(options.Key!));
        _files.Renew("one");
        var next = File.ReadAllText(options.Key!);
        File.WriteAllText(options.Key!, key);
        files.Reload();
        Assert.Same(before, files.Tls.Current);
        File.WriteAllText(options.Key!, next);
        files.Reload();
        Assert.NotSame(before, files.Tls.Current);
    }

    [Fact]
    public void A_deleted_file_is_logged_and_changes_nothing()
    {
        var options = _files.Options("one");
        using var files = Open(options);
        var before = files.Tls.Current;
        File.Delete(options.Key!);
        _time.Advance(ServerTlsFiles.Interval * 3);
        Assert.Same(before, files.Tls.Current);
        Assert.Contains($"There is no file '{options.Key}'.", Assert.Single(_log.Entries).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_changed_symbolic_link_is_noticed()
    {
        // In Kubernetes, tls.pem is a link to ..data/tls.pem, and ..data is a link to a folder, here "one". An update points ..data to another folder, here
        // "two".
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows wants a privilege for symbolic links.");
        var (one, two, data) = (_files.Directory.File("one"), _files.Directory.File("two"), _files.Directory.File("..data"));
        foreach (var (name, folder) in new[] { ("first", one), ("second", two) })
        {
            var (certificate, key) = _files.Renew(name);
            Directory.CreateDirectory(folder);
            File.Copy(certificate, Path.Combine(folder, "tls.pem"));
            File.Copy(key, Path.Combine(folder, "tls.key"));
        }

        Directory.CreateSymbolicLink(data, one);
        var options = new TlsOptions { Certificate = _files.Directory.File("tls.pem"), Key = _files.Directory.File("tls.key") };
        File.CreateSymbolicLink(options.Certificate, Path.Combine("..data", "tls.pem"));
        File.CreateSymbolicLink(options.Key, Path.Combine("..data", "tls.key"));
        using var files = Open(options);
        Directory.Delete(data);
        Directory.CreateSymbolicLink(data, two);
        _time.Advance(ServerTlsFiles.Interval);
        Assert.Equal(["second.example.org"], CertificateNames.DnsNamesOf(files.Tls.Current.Certificates[0]));
    }

    [Fact]
    public void Ticket_keys_are_reloaded_and_invalid_ones_prevent_a_reload()
    {
        var options = _files.Options("one");
        options.TicketKeys = TicketFiles.Write(_tickets, 1);
        using var files = Open(options);
        TicketFiles.Write(_tickets, 2, 1);
        _time.Advance(ServerTlsFiles.Interval);
        Assert.Equal(TicketFiles.Record(2), Sealing(files));
        TicketFiles.WriteOctets(_tickets, [1, 2, 3]);
        var before = files.Tls.Current;
        _files.Renew("one");
        _time.Advance(ServerTlsFiles.Interval);
        Assert.Equal(TicketFiles.Record(2), Sealing(files));
        Assert.Same(before, files.Tls.Current);
    }

    [Fact]
    public void Ticket_keys_of_a_file_that_is_configured_later_stay_until_it_is_no_longer()
    {
        using var files = Open(_files.Options("one"));
        var options = _files.Options("one");
        options.TicketKeys = TicketFiles.Write(_tickets, 1);
        files.Use(options);
        _time.Advance(TicketKeys.Rotation * 2);
        Assert.Equal(TicketFiles.Record(1), Sealing(files));

        files.Use(_files.Options("one"));
        var random = Sealing(files);
        Assert.NotEqual(TicketFiles.Record(1), random);
        Assert.Equal(TicketKeyMatch.Former, files.Tls.Current.TicketKeys!.Find(TicketKey.NameOf(TicketFiles.Record(1)), new byte[TicketKey.Octets]));
        _time.Advance(TicketKeys.Rotation);
        Assert.NotEqual(random, Sealing(files));
    }

    [Fact]
    public void Random_ticket_keys_survive_a_renewal_of_certificates()
    {
        using var files = Open(_files.Options("one"));
        var before = Sealing(files);
        _files.Renew("one");
        files.Reload();
        Assert.Equal(before, Sealing(files));
    }

    [Fact]
    public void After_dispose_no_file_is_read_and_the_ticket_keys_are_cleared()
    {
        var files = Open(_files.Options("one"));
        files.Dispose();
        _files.Renew("one");
        _time.Advance(ServerTlsFiles.Interval);
        files.Reload();
        Assert.Empty(_log.Entries);
        Assert.False(files.Tls.Current.TicketKeys!.TryGetCurrent(new byte[TicketKey.Octets]));
    }

    private static string Thumbprint(TlsServerSettings settings) => settings.Certificates[0].GetCertHashString();

    private static byte[] Sealing(ServerTlsFiles files)
    {
        var record = new byte[TicketKey.Octets];
        Assert.True(files.Tls.Current.TicketKeys!.TryGetCurrent(record));
        return record;
    }

    private ServerTlsFiles Open(TlsOptions options) => new(options, _log, _time);
}
