using MailProxy.Directory.Passwords;
using Xunit;

namespace MailProxy.Directory.Tests.Passwords;

public sealed class PasswordChecksTests : IDisposable
{
    private readonly GatedHash _hash = new();
    private readonly Secret _secret = new("secret"u8.ToArray());

    public void Dispose()
    {
        _hash.Dispose();
        _secret.Dispose();
    }

    [Fact]
    public async Task When_the_queue_is_full_further_logins_are_refused()
    {
        await using var checks = new PasswordChecks(atOnce: 1, waiting: 2);

        Task<bool?>[] answers = [.. Enumerable.Range(0, 6).Select(_ => checks.CompareAsync(_hash, _secret, CancellationToken.None))];

        Assert.Equal([false, false, false, true, true, true], answers.Select(answer => answer.IsCompleted));
        _hash.Open();
        Assert.Equal([true, true, true, null, null, null], await Task.WhenAll(answers));
        Assert.True(await checks.CompareAsync(_hash, _secret, CancellationToken.None));
    }

    [Theory]
    [InlineData("{PLAIN}secret")]
    [InlineData("{SSHA}gVK8WC9YyFT1gMsQHTGCgT3sSv5zYWx0")]
    public async Task Cheap_comparisons_run_at_once(string stored)
    {
        Assert.True(PasswordParser.TryParse(stored, out var cheap, out _));
        await using var checks = new PasswordChecks(atOnce: 1, waiting: 1);
        var first = checks.CompareAsync(_hash, _secret, CancellationToken.None);
        var quick = checks.CompareAsync(cheap, _secret, CancellationToken.None);
        Assert.True(quick.IsCompletedSuccessfully);
        Assert.True(await quick);
        Assert.False(first.IsCompleted);
        _hash.Open();
        Assert.True(await first);
    }

    [Theory]
    [InlineData(60)]
    [InlineData(1_000)]
    public async Task Hashes_that_take_much_memory_wait_for_each_other_and_others_do_not(int kibibytes)
    {
        using var memory = new HashMemory(limit: 100);
        using var large = new GatedHash(kibibytes);
        using var cancelled = new CancellationTokenSource();
        await using var checks = new PasswordChecks(atOnce: 8, waiting: 8, memory);
        var (first, second) = (checks.CompareAsync(large, _secret, CancellationToken.None), checks.CompareAsync(large, _secret, cancelled.Token));
        _hash.Open();
        Assert.True(await checks.CompareAsync(_hash, _secret, CancellationToken.None));

        // Only a comparison that has not begun can be cancelled.
        await cancelled.CancelAsync();
        large.Open();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
        Assert.True(await first);
    }

    [Theory]
    [InlineData("$y$j9T$", 16 * 1024)]
    [InlineData("$y$jBT$", 64 * 1024)]
    [InlineData("$y$j75$", 1024)]
    public void The_memory_of_yescrypt_follows_from_its_setting(string setting, int kibibytes) =>
        Assert.Equal(kibibytes, CryptSetting.MemoryOfYescrypt(setting));

    [Fact]
    public async Task A_cancelled_comparison_leaves_the_queue()
    {
        await using var checks = new PasswordChecks(atOnce: 1, waiting: 1);
        using var cancelled = new CancellationTokenSource();

        var first = checks.CompareAsync(_hash, _secret, CancellationToken.None);
        var second = checks.CompareAsync(_hash, _secret, cancelled.Token);
        await cancelled.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
        var third = checks.CompareAsync(_hash, _secret, CancellationToken.None);
        _hash.Open();

        Assert.True(await first);
        Assert.True(await third);
    }

    [Fact]
    public async Task Passwords_are_compared_on_another_thread()
    {
        await using var checks = new PasswordChecks(atOnce: 2, waiting: 10);

        var answer = checks.CompareAsync(_hash, _secret, CancellationToken.None);

        // If the comparison had run on this thread, the test would have blocked before this line, because the hash waits for Open.
        Assert.False(answer.IsCompleted);
        _hash.Open();
        Assert.True(await answer);
    }

    [Fact]
    public async Task Disposing_waits_for_running_comparisons()
    {
        var checks = new PasswordChecks(atOnce: 1, waiting: 5);
        Task<bool?>[] answers = [.. Enumerable.Range(0, 3).Select(_ => checks.CompareAsync(_hash, _secret, CancellationToken.None))];

        var disposed = checks.DisposeAsync().AsTask();

        Assert.False(disposed.IsCompleted);
        _hash.Open();
        await disposed;
        Assert.Equal([true, true, true], await Task.WhenAll(answers));
    }
}
