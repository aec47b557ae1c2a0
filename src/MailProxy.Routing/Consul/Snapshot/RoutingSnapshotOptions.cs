namespace MailProxy.Routing.Consul.Snapshot;

/// <summary>The settings for the copy of the routes on disk, with which a proxy can start while Consul is down.</summary>
public sealed class RoutingSnapshotOptions
{
    /// <summary>
    /// File in which the proxy saves the last routing data from Consul, so that it can start while Consul is down. The file contains user names. The file takes
    /// about 3 MB for 50,000 pins, and only its owner can read it. Left out: routing-NODE.json in the state folder (see Routing:LockFile). If set to an
    /// empty text, nothing is saved.
    /// </summary>
    public string File { get; set; } = "";

    /// <summary>How long a starting proxy waits for Consul. After this time, the proxy uses the routes that are saved in File.</summary>
    /// <remarks>A healthy Consul agent answers within milliseconds, so a longer wait would only delay the start.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "00:10:00")]
    public TimeSpan After { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>Maximum age of the data in File. Older data is not used. The value must be above 0.</summary>
    /// <remarks>
    /// If a user has moved since the routes were saved, the saved routes name the wrong store. The default is a week, because hardly any outage of Consul lasts
    /// longer.
    /// </remarks>
    public TimeSpan Limit { get; set; } = TimeSpan.FromDays(7);

    public IEnumerable<string> Validate(string path)
    {
        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }

        if (Limit <= TimeSpan.Zero)
        {
            yield return $"{path}:Limit: {Limit} is not above zero; leave {path}:File empty to keep nothing";
        }
    }
}
