namespace MailProxy.Directory.Passwords;

/// <summary>Calls the system's crypt_r(3). The library is loaded when the first {CRYPT} hash is read. This class is thread-safe.</summary>
internal static class LibCrypt
{
    // The size of the library's working memory (struct crypt_data). libxcrypt needs 32,768 octets, and glibc before 2.38 needs 131,232.
    private const int DataOctets = 160 * 1024;

    // One buffer holds the password, the setting (crypt's salt argument) and the library's working memory. The password and the setting are NUL-terminated.
    private const int SettingAt = PasswordLimits.CryptPasswordOctets + 1;
    private const int DataAt = SettingAt + PasswordLimits.StoredCharacters + 16;

    // The maximum length of a result, from libxcrypt's constant CRYPT_OUTPUT_SIZE. The results of glibc are shorter.
    private const int ResultOctets = 384;

    // The library's file is libcrypt.so.1 on Debian, Ubuntu and SUSE, and libcrypt.so.2 on Fedora and Arch.
    private static readonly string[] FileNames = ["libcrypt.so.1", "libcrypt.so.2"];

    private static readonly Lazy<CryptR?> Function = new(Load);
    private static readonly ConcurrentDictionary<CryptMethod, bool> Known = new();

    // A pool of buffers for crypt_r(3). Each buffer is cleared after use. The pool grows to the highest number of concurrent comparisons.
    private static readonly ConcurrentBag<byte[]> Buffers = [];

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate nint CryptR(nint phrase, nint setting, nint data);

    public static bool Supports(CryptMethod method) =>
        Function.Value is not null
        && Known.GetOrAdd(method, m => Hash("probe"u8, Encoding.ASCII.GetBytes(CryptSetting.Probe(m))) is not null);

    public static string Why(CryptMethod method) => Function.Value is null
        ? $"crypt(3) was not found (tried {string.Join(", ", FileNames)}; on Debian the package is libcrypt1)"
        : $"this system's crypt(3) does not know {method}";

    /// <summary>Computes a hash. Returns null if crypt_r(3) fails, because it does not know the method or has too little memory.</summary>
    /// <param name="password">The password, without NUL. Its maximum length is <see cref="PasswordLimits.CryptPasswordOctets"/>.</param>
    /// <param name="setting">
    /// The salt argument of crypt(3): a stored hash or its beginning, without NUL. The maximum length is <see cref="PasswordLimits.StoredCharacters"/>.
    /// </param>
    public static byte[]? Hash(ReadOnlySpan<byte> password, byte[] setting)
    {
        if (Function.Value is not { } crypt)
        {
            return null;
        }

        // The garbage collector cannot move a pinned array, so it leaves no copies of the password in memory.
        var memory = Buffers.TryTake(out var used) ? used : GC.AllocateArray<byte>(DataAt + DataOctets, pinned: true);
        try
        {
            password.CopyTo(memory);
            setting.CopyTo(memory, SettingAt);
            var start = Marshal.UnsafeAddrOfPinnedArrayElement(memory, 0);
            var result = crypt(start, start + SettingAt, start + DataAt);
            return result == 0 ? null : Result(result);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(memory);
            Buffers.Add(memory);
        }
    }

    private static byte[]? Result(nint text)
    {
        var octets = new List<byte>(128);
        while (octets.Count < ResultOctets && Marshal.ReadByte(text, octets.Count) is var octet and not 0)
        {
            octets.Add(octet);
        }

        // If crypt(3) fails, it returns "*0" or "*1" instead of a hash.
        return octets.Count == 0 || octets[0] == (byte)'*' ? null : [.. octets];
    }

    private static CryptR? Load()
    {
        foreach (var fileName in FileNames)
        {
            if (NativeLibrary.TryLoad(fileName, out var library) && NativeLibrary.TryGetExport(library, "crypt_r", out var function))
            {
                return Marshal.GetDelegateForFunctionPointer<CryptR>(function);
            }
        }

        return null;
    }
}
