namespace MailProxy.Testing.Mistakes;

/// <summary>One copy of a message or script.</summary>
/// <param name="Store">Empty on the operator's machine.</param>
/// <param name="File">The name of the file, if the copy is set aside.</param>
public sealed record Find(string Id, string Store, Way Way, string File = "");

public enum Way
{
    Login,
    Merge, // A reference store has the copy, but refuses the user.
    SetAside,
}
