using System.Text;
using MailProxy.Directory.Passwords;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Passwords;

public sealed class FittingPasswordsTests : IAsyncDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly FittingPasswords _fitting;
    private readonly PasswordChecks _checks;

    public FittingPasswordsTests()
    {
        _fitting = new(100, _time);
        _checks = new(atOnce: 1, waiting: 1, fitting: _fitting);
    }

    public async ValueTask DisposeAsync()
    {
        await _checks.DisposeAsync();
        _fitting.Dispose();
    }

    [Fact]
    public async Task Only_a_password_that_has_fitted_the_same_stored_hash_is_not_hashed_again()
    {
        var (stored, readAgain, changed) = (new CountedHash("secret", 1), new CountedHash("secret", 1), new CountedHash("another", 2));

        bool?[] answers =
        [
            await CompareAsync(stored, "secret"), await CompareAsync(readAgain, "secret"), await CompareAsync(stored, "wrong"),
            await CompareAsync(stored, "wrong"), await CompareAsync(changed, "secret"),
        ];

        Assert.Equal([true, true, false, false, false], answers);
        Assert.Equal((3, 0, 1), (stored.Count, readAgain.Count, changed.Count));
    }

    [Fact]
    public async Task A_decoy_takes_its_time_also_for_the_password_of_its_owner()
    {
        var hash = new CountedHash("secret", 1);
        await _checks.CompareAfreshAsync(hash, Request("secret"), TestContext.Current.CancellationToken);
        Assert.Equal(0, _fitting.Count);
        await CompareAsync(hash, "secret");

        await _checks.CompareAfreshAsync(hash, Request("secret"), TestContext.Current.CancellationToken);

        Assert.Equal(3, hash.Count);
    }

    [Fact]
    public async Task A_digest_leaves_the_memory_within_a_day_although_it_is_used()
    {
        var hash = new CountedHash("secret", 1);
        for (var hour = 0; hour < 22; hour++)
        {
            await CompareAsync(hash, "secret");
            _time.Advance(TimeSpan.FromHours(1));
        }

        Assert.Equal((1, 1), (hash.Count, _fitting.Count));
        _time.Advance(TimeSpan.FromHours(2));
        Assert.Equal(0, _fitting.Count);
    }

    [Fact]
    public async Task An_application_password_that_has_fitted_is_tried_first()
    {
        CountedHash[] all = [new("main", 1), new("phone", 2), new("laptop", 3)];
        await CompareAsync(all[2], "laptop");

        Assert.Equal([all[2], all[0], all[1]], _checks.FittingFirst(all, hash => hash, Request("laptop")));
    }

    [Fact]
    public void Each_slow_stored_text_has_an_identity_of_its_own()
    {
        string[] texts = [Pbkdf2Writer.Write("secret"u8), Pbkdf2Writer.Write("secret"u8), "{PLAIN}secret"];
        UInt128? IdentityOf(string text) => PasswordParser.TryParse(text, out var hash, out var error) ? hash.Identity : throw new FormatException(error);

        Assert.Equal(IdentityOf(texts[0]), IdentityOf(texts[0]));
        Assert.NotEqual(IdentityOf(texts[0]), IdentityOf(texts[1]));
        Assert.Null(IdentityOf(texts[2]));
    }

    [Theory, InlineData(256, 100_000), InlineData(8_000, 1_000_000), InlineData(512_000, 4_000_000)]
    public void The_tables_follow_the_memory(long megabytes, int users) => Assert.Equal(users, TableSize.For(megabytes * 1_000_000, 100_000));

    private static AuthenticationRequest Request(string password) =>
        new("alice", "", new Secret(Encoding.UTF8.GetBytes(password)), "PLAIN", "imap", null, IsEncrypted: true);

    private ValueTask<bool?> CompareAsync(PasswordHash hash, string password) =>
        _checks.CompareAsync(hash, Request(password), TestContext.Current.CancellationToken);

    private sealed class CountedHash : PasswordHash
    {
        private readonly string _password;

        public CountedHash(string password, UInt128 identity)
            : base("COUNTED") => (_password, Identity) = (password, identity);

        public int Count { get; private set; }

        private protected override bool Matches(ReadOnlySpan<byte> password)
        {
            Count++;
            return Encoding.UTF8.GetString(password) == _password;
        }
    }
}
