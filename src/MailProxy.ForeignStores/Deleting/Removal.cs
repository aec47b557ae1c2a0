namespace MailProxy.ForeignStores.Deleting;

internal enum Removal
{
    Done,
    HasNewMail,
    Refused,
}
