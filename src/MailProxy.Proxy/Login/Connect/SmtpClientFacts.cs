namespace MailProxy.Proxy.Login.Connect;

/// <summary>What an MTA would find out about a client by itself, apart from the address.</summary>
internal sealed class SmtpClientFacts(IStoreClient client, IClientNames names)
{
    /// <summary>Empty if the client has not come by SMTP.</summary>
    public string Helo => client.Helo;

    /// <summary>Asks the DNS once in a session.</summary>
    public async ValueTask<ClientName> FindNameAsync() => client.ClientName ??= await names.FindAsync(client.Client!.Address);
}
