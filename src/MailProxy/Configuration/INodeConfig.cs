namespace MailProxy.Configuration;

/// <summary>The whole configuration of a proxy or a store.</summary>
internal interface INodeConfig
{
    /// <summary>The certificates with which the node's listeners identify themselves.</summary>
    TlsOptions Tls { get; set; }

    /// <summary>Warnings about valid settings that are probably a mistake, one sentence each.</summary>
    IList<string> Warnings { get; }

    /// <summary>Returns all errors, each in the form <c>SETTING: what to do</c>.</summary>
    IEnumerable<string> Validate();
}
