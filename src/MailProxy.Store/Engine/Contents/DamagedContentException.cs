namespace MailProxy.Store.Engine.Contents;

/// <summary>A message's content is missing, or is not what was stored. Trying again does not help, and other messages need not be affected.</summary>
internal sealed class DamagedContentException(string message, Exception? cause = null) : IOException(message, cause)
{
    // EIO, the error of a sector that cannot be read.
    private const int BadSector = 5;

    /// <summary>True if an error is about one file, and not about the process or the machine, as a lack of descriptors is.</summary>
    public static bool IsAboutOneFile(Exception error) => error is UnauthorizedAccessException or IOException { HResult: BadSector };

    /// <summary>Names a damaged message in the log.</summary>
    public void Report(ILogger logger, string user, string mailbox, uint uid) => logger.LogError(
        "Message {Uid} in {Mailbox} of {User} is damaged: {Problem} To put it back from a backup, run mailproxy store repair BACKUP",
        uid, mailbox, user, Message);
}
