namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>A proxy that test clients can connect to, with any kind of stores behind it.</summary>
internal interface IMailCluster
{
    /// <summary>The CA's certificate.</summary>
    string Authority { get; }

    /// <summary>Returns the port that the proxy uses in place of a standard port.</summary>
    int Port(int standard);
}
