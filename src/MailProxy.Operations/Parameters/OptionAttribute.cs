namespace MailProxy.Operations.Parameters;

/// <summary>A parameter that a command takes as <c>--name</c>.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class OptionAttribute(string description) : ParameterAttribute(description)
{
    /// <summary>The value's name in the command's help, if the option's own name would say nothing.</summary>
    public string? Placeholder { get; set; }
}
