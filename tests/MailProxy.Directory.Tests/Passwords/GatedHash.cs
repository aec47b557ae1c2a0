using MailProxy.Directory.Passwords;

namespace MailProxy.Directory.Tests.Passwords;

/// <summary>A password hash whose comparison blocks until the test calls Open.</summary>
internal sealed class GatedHash(int memory = 0) : PasswordHash("GATED"), IDisposable
{
    // A timeout, so that a test that forgets to call Open does not hang.
    private static readonly TimeSpan LongEnough = TimeSpan.FromSeconds(30);

    private readonly ManualResetEventSlim _open = new();

    internal override int Memory => memory;

    public void Open() => _open.Set();

    public void Dispose() => _open.Dispose();

    private protected override bool Matches(ReadOnlySpan<byte> password) => _open.Wait(LongEnough) && password.SequenceEqual("secret"u8);
}
