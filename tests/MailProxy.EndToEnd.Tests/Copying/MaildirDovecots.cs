namespace MailProxy.EndToEnd.Tests.Copying;

public sealed class MaildirDovecots : MovingDovecots
{
    private protected override string Location => "maildir:~/Maildir";
}
