using MailProxy.Directory;

namespace MailProxy.Moves.Locating;

/// <summary>A name from the lists, and what the search has learnt about it so far.</summary>
internal sealed class ListedUser(string name)
{
    public string Name => name;

    public List<StoreMail> Answers { get; } = [];

    /// <summary>The stores that list the name, but do not tell what they have.</summary>
    public List<StoreList> ToAsk { get; } = [];

    /// <summary>Null if the directory has no user with this name.</summary>
    public DirectoryUser? Known { get; set; }

    public string? Route { get; set; }

    public void Note(StoreList list, StoreMail? mail)
    {
        if (mail is null)
        {
            ToAsk.Add(list);
        }
        else
        {
            Answers.Add(mail);
        }
    }
}
