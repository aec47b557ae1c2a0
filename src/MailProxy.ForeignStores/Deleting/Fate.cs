namespace MailProxy.ForeignStores.Deleting;

/// <summary>Why the live store lacks a message of a copy.</summary>
internal enum Fate
{
    Deleted, // The user has most likely deleted it. It is set aside for 30 days.
    Unsure, // The user may have deleted it. It is set aside until an operator decides.
    Lost, // It was copied, but the live mailbox does not continue the copy. Nothing is deleted.
    NeverThere, // Nothing says that the live store ever had it. Nothing is deleted.
    Unreadable, // It cannot be set aside. Nothing is deleted.
}
