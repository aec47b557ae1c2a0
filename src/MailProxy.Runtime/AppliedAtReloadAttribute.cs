namespace MailProxy.Runtime;

/// <summary>Marks the exception in a section that has <see cref="RestartOnlyAttribute"/>.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class AppliedAtReloadAttribute : Attribute;
