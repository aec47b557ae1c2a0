namespace MailProxy.Moves.Tests;

/// <summary>The kinds of the old and the new store, for each way in which mail is copied.</summary>
public sealed class Pairs : TheoryData<Kind, Kind>
{
    public Pairs()
    {
        Add(Kind.Reference, Kind.Reference);
        Add(Kind.Reference, Kind.Mdbox);
        Add(Kind.Mdbox, Kind.Maildir);
        Add(Kind.Maildir, Kind.Mdbox);
        Add(Kind.Mdbox, Kind.Reference);
        Add(Kind.Imap, Kind.Maildir);
        Add(Kind.Imap, Kind.Reference);
    }
}
