using System.Runtime.InteropServices;

namespace MailProxy.Store.Engine.Database;

/// <summary>
/// The functions of RocksDB's C interface (rocksdb/c.h) that the store uses. A function that can fail writes a text to <c>error</c>. The caller sets
/// <c>error</c> to 0 before the call, and passes it to <see cref="ThrowIfFailed"/> afterwards.
/// </summary>
internal static unsafe partial class LibRocksDb
{
    private const string Name = "rocksdb";

    // RocksDB reports errors as text only. The texts for ENOSPC and EDQUOT mean that the disk or a quota is full. Once a write has failed on a full disk, all
    // later writes fail with "previous error", because the log was cut short.
    private static readonly string[] FullDisk = ["No space left on device", "Disk quota exceeded", "Writer has previous error"];

    // librocksdb.so needs glibc. On systems without glibc, such as Alpine, librocksdb-musl.so is loaded instead.
    static LibRocksDb() => NativeLibrary.SetDllImportResolver(typeof(LibRocksDb).Assembly, (name, assembly, path) =>
        name == Name && (NativeLibrary.TryLoad(Name, assembly, path, out var library) || NativeLibrary.TryLoad(Name + "-musl", assembly, path, out library))
            ? library : 0);

    /// <exception cref="DatabaseException">There is an error text.</exception>
    public static void ThrowIfFailed(nint error)
    {
        if (error == 0)
        {
            return;
        }

        var text = Marshal.PtrToStringUTF8(error)!;
        Free((void*)error);
        var isFull = Array.Exists(FullDisk, full => text.Contains(full, StringComparison.Ordinal));
        throw new DatabaseException(text, null, isFull ? DatabaseFault.DiskFull : DatabaseFault.Broken) { IsDamage = IsDamage(text) };
    }

    // RocksDB's C interface gives only the text of a status.
    private static bool IsDamage(string text) =>
        text.StartsWith("Corruption", StringComparison.Ordinal)
        || text.StartsWith("Not implemented", StringComparison.Ordinal)
        || text.Contains("No such file or directory", StringComparison.Ordinal)
        || text.Contains("Input/output error", StringComparison.Ordinal);

    [LibraryImport(Name, EntryPoint = "rocksdb_free")]
    public static partial void Free(void* memory);

    [LibraryImport(Name, EntryPoint = "rocksdb_open_column_families", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint Open(nint options, string folder, int count, string[] names, nint[] familyOptions, [Out] nint[] families, ref nint error);

    [LibraryImport(Name, EntryPoint = "rocksdb_open_for_read_only_column_families", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint OpenReadOnly(
        nint options, string folder, int count, string[] names, nint[] familyOptions, [Out] nint[] families, byte failIfLogExists, ref nint error);

    [LibraryImport(Name, EntryPoint = "rocksdb_repair_db", StringMarshalling = StringMarshalling.Utf8)]
    public static partial void Repair(nint options, string folder, ref nint error);

    [LibraryImport(Name, EntryPoint = "rocksdb_close")]
    public static partial void Close(nint database);

    [LibraryImport(Name, EntryPoint = "rocksdb_list_column_families", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint* ListFamilies(nint options, string folder, out nuint count, ref nint error);

    [LibraryImport(Name, EntryPoint = "rocksdb_list_column_families_destroy")]
    public static partial void DestroyFamilyList(nint* names, nuint count);

    [LibraryImport(Name, EntryPoint = "rocksdb_column_family_handle_destroy")]
    public static partial void DestroyFamily(nint family);

    [LibraryImport(Name, EntryPoint = "rocksdb_get_cf")]
    public static partial byte* Get(nint database, nint readOptions, nint family, ReadOnlySpan<byte> key, nuint keyLength, out nuint length, ref nint error);

    [LibraryImport(Name, EntryPoint = "rocksdb_write")]
    public static partial void Write(nint database, nint writeOptions, nint batch, ref nint error);

    [LibraryImport(Name, EntryPoint = "rocksdb_writebatch_create")]
    public static partial nint CreateBatch();

    [LibraryImport(Name, EntryPoint = "rocksdb_writebatch_put_cf")]
    public static partial void Put(nint batch, nint family, ReadOnlySpan<byte> key, nuint keyLength, ReadOnlySpan<byte> value, nuint valueLength);

    [LibraryImport(Name, EntryPoint = "rocksdb_writebatch_delete_cf")]
    public static partial void Delete(nint batch, nint family, ReadOnlySpan<byte> key, nuint keyLength);

    [LibraryImport(Name, EntryPoint = "rocksdb_writebatch_destroy")]
    public static partial void DestroyBatch(nint batch);

    [LibraryImport(Name, EntryPoint = "rocksdb_create_iterator_cf")]
    public static partial nint CreateIterator(nint database, nint readOptions, nint family);

    [LibraryImport(Name, EntryPoint = "rocksdb_iter_seek")]
    public static partial void Seek(nint iterator, ReadOnlySpan<byte> key, nuint keyLength);

    [LibraryImport(Name, EntryPoint = "rocksdb_iter_next")]
    public static partial void Next(nint iterator);

    [LibraryImport(Name, EntryPoint = "rocksdb_iter_seek_to_last")]
    public static partial void SeekToLast(nint iterator);

    [LibraryImport(Name, EntryPoint = "rocksdb_iter_prev")]
    public static partial void Previous(nint iterator);

    // SuppressGCTransition makes a call cheaper, but is only safe if the call never waits. So Next, which may wait for the disk, does not have it.
    [LibraryImport(Name, EntryPoint = "rocksdb_iter_valid")]
    [SuppressGCTransition]
    public static partial byte IsValid(nint iterator);

    [LibraryImport(Name, EntryPoint = "rocksdb_iter_key")]
    [SuppressGCTransition]
    public static partial byte* Key(nint iterator, nuint* length);

    [LibraryImport(Name, EntryPoint = "rocksdb_iter_value")]
    [SuppressGCTransition]
    public static partial byte* Value(nint iterator, nuint* length);

    [LibraryImport(Name, EntryPoint = "rocksdb_iter_get_error")]
    public static partial void GetIteratorError(nint iterator, ref nint error);

    [LibraryImport(Name, EntryPoint = "rocksdb_iter_destroy")]
    public static partial void DestroyIterator(nint iterator);

    [LibraryImport(Name, EntryPoint = "rocksdb_readoptions_create")]
    public static partial nint CreateReadOptions();

    [LibraryImport(Name, EntryPoint = "rocksdb_readoptions_set_fill_cache")]
    public static partial void SetFillCache(nint readOptions, byte value);

    [LibraryImport(Name, EntryPoint = "rocksdb_writeoptions_create")]
    public static partial nint CreateWriteOptions();

    [LibraryImport(Name, EntryPoint = "rocksdb_writeoptions_set_sync")]
    public static partial void SetSync(nint writeOptions, byte value);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_create")]
    public static partial nint CreateOptions();

    [LibraryImport(Name, EntryPoint = "rocksdb_options_set_create_if_missing")]
    public static partial void SetCreateIfMissing(nint options, byte value);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_set_create_missing_column_families")]
    public static partial void SetCreateMissingFamilies(nint options, byte value);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_set_track_and_verify_wals")]
    public static partial void SetChainLogs(nint options, byte value);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_set_track_and_verify_wals_in_manifest")]
    public static partial void SetListLogs(nint options, byte value);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_set_max_open_files")]
    public static partial void SetMaxOpenFiles(nint options, int count);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_set_max_total_wal_size")]
    public static partial void SetMaxTotalWalSize(nint options, ulong octets);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_set_db_write_buffer_size")]
    public static partial void SetAllWriteBuffersSize(nint options, nuint octets);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_set_max_log_file_size")]
    public static partial void SetMaxLogFileSize(nint options, nuint octets);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_set_keep_log_file_num")]
    public static partial void SetKeptLogFiles(nint options, nuint count);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_set_write_buffer_size")]
    public static partial void SetWriteBufferSize(nint options, nuint octets);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_set_min_write_buffer_number_to_merge")]
    public static partial void SetMinWriteBuffersToMerge(nint options, int count);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_set_max_write_buffer_number")]
    public static partial void SetMaxWriteBuffers(nint options, int count);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_set_compression")]
    public static partial void SetCompression(nint options, int method);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_set_block_based_table_factory")]
    public static partial void SetTableOptions(nint options, nint tableOptions);

    [LibraryImport(Name, EntryPoint = "rocksdb_options_destroy")]
    public static partial void DestroyOptions(nint options);

    [LibraryImport(Name, EntryPoint = "rocksdb_block_based_options_create")]
    public static partial nint CreateTableOptions();

    [LibraryImport(Name, EntryPoint = "rocksdb_block_based_options_set_block_cache")]
    public static partial void SetBlockCache(nint tableOptions, nint cache);

    [LibraryImport(Name, EntryPoint = "rocksdb_block_based_options_set_block_size")]
    public static partial void SetBlockSize(nint tableOptions, nuint octets);

    [LibraryImport(Name, EntryPoint = "rocksdb_block_based_options_set_filter_policy")]
    public static partial void SetFilter(nint tableOptions, nint filter);

    [LibraryImport(Name, EntryPoint = "rocksdb_block_based_options_destroy")]
    public static partial void DestroyTableOptions(nint tableOptions);

    [LibraryImport(Name, EntryPoint = "rocksdb_filterpolicy_create_bloom_full")]
    public static partial nint CreateBloomFilter(double bitsPerKey);

    [LibraryImport(Name, EntryPoint = "rocksdb_cache_create_lru")]
    public static partial nint CreateCache(nuint octets);

    [LibraryImport(Name, EntryPoint = "rocksdb_cache_destroy")]
    public static partial void DestroyCache(nint cache);
}
