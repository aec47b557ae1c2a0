namespace MailProxy.Operations.Parameters;

/// <summary>Makes a property of a <see cref="Request"/> a parameter. Its name is the property's in lower case with hyphens, such as <c>dry-run</c>.</summary>
/// <param name="description">The text in the command's help and in the API's description.</param>
[AttributeUsage(AttributeTargets.Property)]
internal abstract class ParameterAttribute(string description) : Attribute
{
    public string Description { get; } = description;

    /// <summary>The smallest value of a number.</summary>
    public int Min { get; set; }

    /// <summary>The greatest value of a number.</summary>
    public int Max { get; set; } = int.MaxValue;

    /// <summary>The only texts that are allowed; empty to allow any.</summary>
    public string[] Values { get; set; } = [];

    /// <summary>True if clients of the admin API may not use it, because it names a file or program of the node's machine, or another machine.</summary>
    public bool IsLocal { get; set; }
}
