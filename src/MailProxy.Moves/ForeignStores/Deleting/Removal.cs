namespace MailProxy.Moves.ForeignStores.Deleting;

internal enum Removal
{
    Done,
    HasNewMail,
    Refused,
}
