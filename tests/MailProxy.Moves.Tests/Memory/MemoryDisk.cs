namespace MailProxy.Moves.Tests.Memory;

/// <summary>What outlasts a store's restart. Nothing in it is ever changed in place, so a snapshot costs nothing.</summary>
internal sealed class MemoryDisk
{
    public ImmutableSortedDictionary<string, StoredUser> Users { get; set; } =
        ImmutableSortedDictionary.Create<string, StoredUser>(StringComparer.Ordinal);

    public StoredUser this[string user]
    {
        get => Users.GetValueOrDefault(user, StoredUser.None);
        set => Users = Users.SetItem(user, value);
    }

    public StoredFolder this[string user, string folder]
    {
        get => this[user].Folders[folder];
        set => this[user] = this[user] with { Folders = this[user].Folders.SetItem(folder, value) };
    }

    public bool Has(string user, string folder) => this[user].Folders.ContainsKey(folder);

    public void Delete(string user, string folder) => this[user] = this[user] with { Folders = this[user].Folders.Remove(folder) };

    public void DeleteAndLog(string user, string folder)
    {
        this[user] = this[user] with { DeletedFolders = this[user].DeletedFolders.Add(this[user, folder].Id) };
        Delete(user, folder);
    }
}
