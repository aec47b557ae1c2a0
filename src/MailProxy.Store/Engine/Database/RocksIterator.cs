using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace MailProxy.Store.Engine.Database;

/// <summary>Steps through a RocksDB iterator with direct native calls. The RocksDB package's wrappers are too slow for a million rows.</summary>
/// <param name="handle">An iterator that stays open while this value is used.</param>
internal readonly unsafe struct RocksIterator(nint handle)
{
    private static readonly nint Library = FindLibrary();

    // SuppressGCTransition makes a call cheaper, but is only safe if the call never waits. Next may wait for the disk, so it is called without this attribute.
    private static readonly delegate* unmanaged[SuppressGCTransition]<nint, byte> CallValid =
        (delegate* unmanaged[SuppressGCTransition]<nint, byte>)NativeLibrary.GetExport(Library, "rocksdb_iter_valid");

    private static readonly delegate* unmanaged[SuppressGCTransition]<nint, nuint*, byte*> CallKey =
        (delegate* unmanaged[SuppressGCTransition]<nint, nuint*, byte*>)NativeLibrary.GetExport(Library, "rocksdb_iter_key");

    private static readonly delegate* unmanaged[SuppressGCTransition]<nint, nuint*, byte*> CallValue =
        (delegate* unmanaged[SuppressGCTransition]<nint, nuint*, byte*>)NativeLibrary.GetExport(Library, "rocksdb_iter_value");

    private static readonly delegate* unmanaged<nint, void> CallNext = (delegate* unmanaged<nint, void>)NativeLibrary.GetExport(Library, "rocksdb_iter_next");

    /// <summary>Gets the current row, which is valid until <see cref="Next"/>. Returns false at the end, and after an error.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool TryRead(out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        nuint length = 0;
        var isValid = CallValid(handle) != 0;
        key = isValid ? new(CallKey(handle, &length), (int)length) : [];
        value = isValid ? new(CallValue(handle, &length), (int)length) : [];
        return isValid;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Next() => CallNext(handle);

    // The RocksDB package contains several Linux builds of the native library. The direct calls must use the build that the package has loaded.
    private static nint FindLibrary()
    {
        const string Maps = "/proc/self/maps";
        var loaded = File.Exists(Maps) ? File.ReadLines(Maps).FirstOrDefault(IsRocksDb) : null;
        return loaded is null
            ? NativeLibrary.Load("rocksdb", typeof(RocksDb).Assembly, null) : NativeLibrary.Load(loaded[loaded.IndexOf('/', StringComparison.Ordinal)..]);

        static bool IsRocksDb(string line) => Path.GetFileName(line).StartsWith("librocksdb", StringComparison.Ordinal);
    }
}
