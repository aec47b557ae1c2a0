namespace MailProxy.Operations.Parameters;

/// <summary>A parameter that a command takes by its position. It may be left out, unless the property is <c>required</c>.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class ArgumentAttribute(string placeholder, string description) : ParameterAttribute(description)
{
    /// <summary>The argument's name in the command's help, such as <c>USER</c>.</summary>
    public string Placeholder { get; } = placeholder;
}
