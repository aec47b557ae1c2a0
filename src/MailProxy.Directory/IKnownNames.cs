namespace MailProxy.Directory;

/// <summary>The users and addresses that have logged in or got mail at this node.</summary>
public interface IKnownNames
{
    bool Has(string address);

    bool HasDomainOf(string address);
}
