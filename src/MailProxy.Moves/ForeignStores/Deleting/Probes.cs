namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>What <see cref="TwoCopies"/> writes. It is always the same, so that a later command knows what a killed one has left.</summary>
internal static class Probes
{
    /// <summary>Of the folder and the script.</summary>
    public const string Name = "MailProxy-probe";

    private const string Text = "MailProxy wrote this to see whether two stores have the same files. You can delete it.\r\n";

    public static byte[] Message { get; } = Encoding.ASCII.GetBytes($"Subject: {Name}\r\n\r\n{Text}");

    public static UInt128 MessageDigest { get; } = MailDigest.Of(Message);

    public static Script Script { get; } = new(Name, Encoding.ASCII.GetBytes($"# {Text}keep;\r\n"));

    /// <summary>Only a file has a new name each time, so that no cache of NFS can call it missing.</summary>
    public static string FileName(Guid probe) => $"{Name}-{probe:N}";
}
