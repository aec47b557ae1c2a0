namespace MailProxy.EndToEnd.Tests.Copying;

public sealed class MdboxDovecots : MovingDovecots
{
    private protected override string Location => "mdbox:~/mdbox";

    private protected override bool HasProxyHeader => true;
}
