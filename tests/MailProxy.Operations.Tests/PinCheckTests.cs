using MailProxy.Directory;
using MailProxy.Directory.Providers.AuthHttp;
using MailProxy.Operations.Pins;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Operations.Tests;

public sealed class PinCheckTests : IDisposable
{
    private static readonly string[] Many = [.. Enumerable.Range(0, 1_000).Select(number => $"user{number}@example.org")];

    private readonly FakeTimeProvider _time = new();
    private readonly StringWriter _notes = new();

    public void Dispose() => _notes.Dispose();

    [Theory]
    [InlineData("file", "Bob@example.org/", PinReason.Account)]
    [InlineData("file", "eva@xn--mnchen-3ya.example", PinReason.Account)]
    [InlineData("file", "a%41@example.org", PinReason.Account)]
    [InlineData("file", "robert@example.org", PinReason.Alias)]
    [InlineData("file", "team@example.org", PinReason.Alias)]
    [InlineData("file", "bob+shop@example.org", PinReason.Alias)]
    [InlineData("file", "bob", PinReason.Alias)]
    [InlineData("file", "bob%40example.org", PinReason.Encoded)]
    [InlineData("file", "bob%2540example.org", PinReason.Encoded)]
    [InlineData("file", "nobody@example.org", PinReason.NoAccount)]
    [InlineData("file", "caught@münchen.example", PinReason.NoAccount)]
    [InlineData("file", "bob@example.net", PinReason.NoAccount)]
    [InlineData("no file", "bob@example.org", PinReason.Unknown)]
    [InlineData("store", "bob@example.org", PinReason.Unknown)]
    [InlineData("store", "web1p1", PinReason.Unknown)]
    [InlineData("store", "bob+shop@example.org", PinReason.AliasOrLogin)]
    [InlineData("store", "bob%40example.org", PinReason.Encoded)]
    [InlineData("store", "bob@example.net", PinReason.NoAccount)]
    [InlineData("http", "bob@example.org", PinReason.Account)]
    [InlineData("http", "nobody@example.org", PinReason.NoAccount)]
    [InlineData("http", "web1p1", PinReason.Unknown)]
    public async Task A_pin_has_an_effect_only_for_an_account(string provider, string key, PinReason reason)
    {
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(folder.File("file"), """
            { "domains": ["example.org", "münchen.example"], "aliases": { "team": ["bob", "eva@münchen.example"], "@münchen.example": ["bob"] },
              "users": [{ "name": "bob", "password": "{PLAIN}x", "aliases": ["robert"] }, { "name": "eva@münchen.example", "password": "{PLAIN}x" },
                        { "name": "a%41", "password": "{PLAIN}x" }] }
            """, TestContext.Current.CancellationToken);
        await using var service = new AuthHttpService(
            request => AuthHttpService.Answer($"Auth-Status: {(request["Auth-SMTP-To"] == "RCPT TO:<bob@example.org>" ? "OK" : "No")}"));
        var options = new DirectoryOptions
        {
            Provider = provider.Split(' ')[^1],
            File = new() { Path = folder.File(provider), DefaultDomain = "example.org" },
            Store = new() { Domains = ["example.org"], ShortNames = true },
            HttpAuth = new() { Urls = [service.Url], Domains = ["example.org"], LookUp = HttpLookUp.Auth },
        };
        await using var directory = UserDirectoryFactory.Create(options, NullLoggerFactory.Instance, _time);
        await directory.StartAsync(CancellationToken.None);

        Assert.Equal(reason, (await PinEffect.FindAsync(directory, key, CancellationToken.None)).Reason);
    }

    [Fact]
    public async Task Many_pins_are_checked_a_few_at_a_time_with_progress()
    {
        await using var directory = new SlowDirectory(_time);

        var effects = await new PinCheck(directory, _notes, _time).RunAsync(Many, CancellationToken.None);

        Assert.Equal(Many, effects.Where(effect => effect.Reason == PinReason.Account).Select(effect => effect.User));
        Assert.InRange(directory.MostAtOnce, 1, PinCheck.AtOnce);
        Assert.Contains(" of 1000 pins", _notes.ToString(), StringComparison.Ordinal);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task After_an_outage_or_the_timeout_the_other_pins_are_unknown(bool isDown)
    {
        await using var directory = new SlowDirectory(_time) { IsDown = isDown };
        var check = new PinCheck(directory, _notes, _time) { Timeout = TimeSpan.FromSeconds(isDown ? 3_600 : 1) };

        var effects = await check.RunAsync(Many, CancellationToken.None);

        Assert.InRange(directory.Asked, 1, 2 * PinCheck.AtOnce);
        Assert.DoesNotContain(effects, effect => effect.IsWithoutEffect);
        Assert.Equal(Many.Length - (isDown ? 0 : directory.Asked), effects.Count(effect => effect.Reason == PinReason.Unknown));
    }

    /// <summary>Has every user. Each lookup takes a tenth of a second on the clock.</summary>
    private sealed class SlowDirectory(FakeTimeProvider time) : IDirectoryProvider
    {
        private readonly Lock _gate = new();
        private int _running;

        public bool IsDown { get; init; }

        public int Asked { get; private set; }

        public int MostAtOnce { get; private set; }

        public string? Unreadiness => null;

        public string? Notice => null;

        public async ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken)
        {
            lock (_gate)
            {
                (Asked, MostAtOnce) = (Asked + 1, Math.Max(MostAtOnce, ++_running));
                time.Advance(TimeSpan.FromMilliseconds(100));
            }

            await Task.Yield();
            lock (_gate)
            {
                _running--;
            }

            return IsDown ? new(LookupOutcome.TemporarilyUnavailable, []) : new(LookupOutcome.Found, [new(address, null, new Dictionary<string, string>())]);
        }

        public ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("One lookup is enough for an account.");

        public ValueTask StartAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
