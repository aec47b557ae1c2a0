namespace MailProxy.Routing.Consul.Servers;

/// <summary>The settings for stores with several servers that share their mailboxes.</summary>
public sealed class ServerOptions
{
    /// <summary>
    /// Program that prevents a server from writing, for example by revoking the server's NFS export or switching the server off. It gets four arguments: the
    /// action, the store, the server and a number. The action is fence (stop the server from writing) or lift (let it write again). The program must exit with
    /// code 0 when the action is done. If this setting is empty, a server that does not answer counts as dead.
    /// </summary>
    public string Fence { get; set; } = "";

    /// <summary>Time limit for one call of Fence. A program that takes longer is ended and called again.</summary>
    /// <remarks>The fence command may need to switch a machine off, which takes seconds.</remarks>
    [Range(typeof(TimeSpan), "00:00:01", "00:10:00")]
    public TimeSpan FenceTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Maximum number of places that move to another server per second. A place is a group of users, and each store has 4096 places. Places move when a server
    /// is drained, added, or put back into use. Places without sessions move first. With 80, a server that has a third of the places is empty after about 20 s.
    /// </summary>
    /// <remarks>At 80 places (groups of users) a second, it takes 52 s to empty a server that has all 4,096 places.</remarks>
    [Range(1, 4096)]
    public int PlacesPerSecond { get; set; } = 80;

    public IEnumerable<string> Validate(string path)
    {
        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }

        if (Fence.Length > 0 && !File.Exists(Fence))
        {
            yield return $"{path}:Fence: there is no file '{Fence}'. Name a program, without arguments.";
        }
    }
}
