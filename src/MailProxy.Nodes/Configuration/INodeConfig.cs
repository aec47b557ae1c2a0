namespace MailProxy.Nodes.Configuration;

/// <summary>The whole configuration of a proxy or a store.</summary>
public interface INodeConfig
{
    /// <summary>The certificates with which the node's listeners identify themselves.</summary>
    TlsOptions Tls { get; set; }

    /// <summary>Warnings about valid settings that are probably a mistake, one sentence each.</summary>
    IList<string> Warnings { get; }

    /// <summary>Returns all errors, each in the form <c>SETTING: what to do</c>.</summary>
    IEnumerable<string> Validate();

    /// <summary>Fills in the defaults that depend on the place of the configuration file.</summary>
    /// <param name="isSet">True for the path of a setting that has a value, even an empty one.</param>
    void FillIn(string file, Func<string, bool> isSet)
    {
    }

    /// <summary>Returns what a node warns of when it reads a valid configuration. It watches its certificates by itself.</summary>
    IEnumerable<string> Review() => [];
}

public static class NodeConfigExtensions
{
    public static void LogWarnings(this INodeConfig config, ILogger logger)
    {
        foreach (var warning in config.Warnings)
        {
            logger.LogWarning("Check the configuration: {Warning}", warning);
        }
    }
}
