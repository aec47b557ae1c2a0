using System.Formats.Tar;
using System.Runtime.CompilerServices;
using MailProxy.Store.Engine.Maildir;

namespace MailProxy.Store.Engine.Transfer;

/// <summary>
/// Reads and writes mail as a tar file, which is the format of backups. Each item is a tar entry, whose PAX comment contains the item as JSON. A message is a
/// file <c>USER/MAILBOX/UID.eml</c>, so <c>tar</c> can unpack it. The entries' names only help human readers: a restore does not use them as paths.
/// </summary>
public static class MailTar
{
    private const string Comment = "comment";

    /// <summary>Writes the items. If they include no <see cref="EndItem"/>, appends one with the counts.</summary>
    public static async Task WriteAsync(IAsyncEnumerable<MailItem> items, Stream output, TransferCounts counts, CancellationToken stop)
    {
        await using var tar = new TarWriter(output, leaveOpen: true);
        var folder = "archive";
        await foreach (var item in items.WithCancellation(stop))
        {
            folder = item is MailboxItem mailbox ? FolderOf(mailbox) : folder;
            if (item.Content is { } content)
            {
                item.Sha256 ??= Convert.ToHexStringLower(await SHA256.HashDataAsync(content, stop));
                content.Position = 0;
            }

            counts.Mailboxes += item is MailboxItem ? 1 : 0;
            if (item is MessageItem or ArchivedItem)
            {
                counts.Add(item.Content?.Length ?? ((ArchivedItem)item).Size);
            }

            await tar.WriteEntryAsync(EntryOf(item, folder), stop);
            if (item is EndItem)
            {
                return;
            }
        }

        await tar.WriteEntryAsync(EntryOf(new EndItem(counts), folder), stop);
    }

    /// <summary>Reads all items except the final <see cref="EndItem"/>.</summary>
    /// <param name="ended">Called with the totals from the final item.</param>
    /// <param name="maxOctets">The maximum size of a message. A larger message is refused before it is read into memory.</param>
    /// <exception cref="IOException">The stream is damaged or incomplete, or its writer has reported an error.</exception>
    public static async IAsyncEnumerable<MailItem> ReadAsync(
        Stream input, Action<TransferCounts>? ended, long maxOctets, [EnumeratorCancellation] CancellationToken stop)
    {
        await using var tar = new TarReader(input, leaveOpen: true);
        while (true)
        {
            var item = await NextAsync(tar, maxOctets, stop);
            if (item is EndItem end)
            {
                var counts = end.Error is null ? end.Counts : throw new IOException(end.Error);
                ended?.Invoke(counts);
                yield break;
            }

            yield return item;
        }
    }

    // A mailbox's folder never begins with a dot, so it cannot collide with the file ".scripts".
    private static string FolderOf(MailboxItem mailbox) => $"{MaildirNames.OfUser(mailbox.User)}/{MaildirNames.Shorten(MaildirNames.Dotted(mailbox.Name))}";

    private static PaxTarEntry EntryOf(MailItem item, string folder)
    {
        var (name, time) = item switch
        {
            MessageItem message => (string.Create(CultureInfo.InvariantCulture, $"{folder}/{message.Uid}.eml"), message.InternalDate),
            ArchivedItem archived => ($"{folder}/{archived.Id}.eml", archived.Time),
            ScriptsItem scripts => ($"{MaildirNames.OfUser(scripts.User)}/.scripts", DateTimeOffset.UnixEpoch),
            EndItem => ("end", DateTimeOffset.UnixEpoch),
            _ => (folder + (item is MailboxItem ? "/mailbox" : "/subscriptions"), DateTimeOffset.UnixEpoch),
        };
        return new(TarEntryType.RegularFile, name, [KeyValuePair.Create(Comment, JsonSerializer.Serialize(item, TransferJson.Default.MailItem))])
        {
            DataStream = item.Content,
            Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            ModificationTime = time > DateTimeOffset.UnixEpoch ? time : DateTimeOffset.UnixEpoch,
        };
    }

    // Reads the next item. A message is read into memory completely, so that damage is detected before the message is used.
    private static async Task<MailItem> NextAsync(TarReader tar, long maxOctets, CancellationToken stop)
    {
        try
        {
            if (await tar.GetNextEntryAsync(copyData: false, stop) is not { } entry)
            {
                throw new EndOfStreamException();
            }

            var item = entry is PaxTarEntry pax && pax.ExtendedAttributes.TryGetValue(Comment, out var json)
                ? JsonSerializer.Deserialize(json, TransferJson.Default.MailItem) : null;
            if ((item ?? throw new InvalidDataException("An entry was not written by MailProxy.")).Sha256 is not null || item is MessageItem)
            {
                var content = entry.Length <= Math.Min(maxOctets, Array.MaxLength)
                    ? new byte[entry.Length] : throw new IOException($"{entry.Name.ReplaceLineEndings(" ")} is larger than Store:MaxMessageOctets.");
                await (entry.DataStream ?? Stream.Null).ReadExactlyAsync(content, stop);
                item.Content = new MemoryStream(content);
                if (Convert.ToHexStringLower(await SHA256.HashDataAsync(item.Content, stop)) != item.Sha256)
                {
                    throw new InvalidDataException($"{entry.Name.ReplaceLineEndings(" ")} does not match its digest.");
                }

                item.Content.Position = 0;
            }

            return item;
        }
        catch (Exception error)
            when (error is InvalidDataException or JsonException or FormatException or NotSupportedException or OverflowException or EndOfStreamException)
        {
            throw new IOException(
                error is EndOfStreamException
                    ? "The mail ends too early: the backup is incomplete. Messages before that place may have been restored."
                    : $"This is no backup, or a damaged or compressed one: {error.Message}",
                error);
        }
    }
}
