using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.RegularExpressions;
using MailProxy.MoveApi;
using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Fuzz.Tests.Store;

/// <summary>Turns inputs into backup files, with the checksums, lengths and names that no mutation would get right.</summary>
internal static partial class BackupFiles
{
    private const int Block = 512;

    // One octet of input can make an entry of three blocks, whose cost would be blamed on the reader.
    private const int MostItems = 200;

    private static readonly Range Checksum = 148..156;

    /// <summary>Gives each block of a tar file its checksum, if the field has only spaces.</summary>
    public static byte[] Seal(byte[] tar)
    {
        for (var at = 0; at + Block <= tar.Length; at += Block)
        {
            var field = tar.AsSpan(at)[Checksum];
            if (!field.ContainsAnyExcept((byte)' '))
            {
                Encoding.ASCII.GetBytes(Convert.ToString(tar.Skip(at).Take(Block).Sum(octet => octet), 8).PadLeft(6, '0') + '\0', field);
            }
        }

        return tar;
    }

    /// <summary>The reverse of <see cref="Seal"/>.</summary>
    public static byte[] Unseal(byte[] tar)
    {
        for (var at = 0; at + Block <= tar.Length; at += Block)
        {
            if (tar.AsSpan(at + 257).StartsWith("ustar"u8))
            {
                tar.AsSpan(at)[Checksum].Fill((byte)' ');
            }
        }

        return tar;
    }

    /// <summary>
    /// Makes a tar file of items that the octet 1 separates. An item is its JSON, LF and its content. An empty digest stands for the right one.
    /// </summary>
    public static byte[] Pack(string items)
    {
        using var file = new MemoryStream();
        using var tar = new TarWriter(file);
        var folder = "";
        foreach (var item in items.Split('\u0001').Take(MostItems).Select(item => item.Split('\n', 2)))
        {
            var content = Encoding.Latin1.GetBytes(item.ElementAtOrDefault(1) ?? "");
            var json = Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(item[0]))
                .Replace("\"sha256\":\"\"", $"\"sha256\":\"{Convert.ToHexStringLower(SHA256.HashData(content))}\"");
            var name = Parse(json) switch
            {
                MailboxItem { User: not null, Name: not null } mailbox => $"{folder = MailTar.FolderOf(mailbox)}/mailbox",
                MessageItem message => $"{folder}/{message.Uid}.eml",
                _ => "note",
            };
            tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name, [KeyValuePair.Create("comment", json)])
            {
                DataStream = new MemoryStream(content),
                GroupName = "mark",
                ModificationTime = DateTimeOffset.UnixEpoch,
            });
        }

        return file.ToArray();
    }

    /// <summary>The reverse of <see cref="Pack"/>, item by item.</summary>
    public static IEnumerable<string> Unpack(byte[] file)
    {
        using var tar = new TarReader(new MemoryStream(file));
        while (tar.GetNextEntry() is PaxTarEntry entry)
        {
            using var content = new StreamReader(entry.DataStream ?? Stream.Null, Encoding.Latin1);
            yield return $"{Digest().Replace(entry.ExtendedAttributes["comment"], "")}\n{content.ReadToEnd()}";
        }
    }

    private static MailItem? Parse(string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, TransferJson.Default.MailItem);
        }
        catch (Exception error) when (error is JsonException or NotSupportedException)
        {
            return null;
        }
    }

    [GeneratedRegex("(?<=\"sha256\":\")[0-9a-f]+")]
    private static partial Regex Digest();
}
