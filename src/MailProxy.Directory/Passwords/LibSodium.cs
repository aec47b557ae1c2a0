namespace MailProxy.Directory.Passwords;

/// <summary>Compares passwords with Argon2 hashes, by the libsodium that comes with the program. Thread-safe.</summary>
internal static class LibSodium
{
    private const string Library = "libsodium";

    // ENOMEM of errno(3).
    private const int OutOfMemory = 12;

    // The call chooses the code for this processor.
    private static readonly Lazy<bool> IsReady = new(() => Initialize() >= 0);

    /// <exception cref="InvalidOperationException">The library has failed. The password may still be right.</exception>
    public static bool Verify(string encoded, ReadOnlySpan<byte> password)
    {
        if (!IsReady.Value)
        {
            throw new InvalidOperationException("libsodium could not start");
        }

        var fits = Verify(Encoding.ASCII.GetBytes($"{encoded}\0"), in MemoryMarshal.GetReference(password), (ulong)password.Length) == 0;
        return fits || Marshal.GetLastPInvokeError() != OutOfMemory ? fits : throw new InvalidOperationException("there is no memory for an Argon2 hash");
    }

    [DllImport(Library, EntryPoint = "sodium_init")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Initialize();

    [DllImport(Library, EntryPoint = "crypto_pwhash_str_verify", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Verify(byte[] encoded, in byte password, ulong length);
}
