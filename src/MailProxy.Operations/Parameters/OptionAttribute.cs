namespace MailProxy.Operations.Parameters;

/// <summary>A parameter that a command takes as <c>--name</c>.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class OptionAttribute(string description) : ParameterAttribute(description);
