namespace MailProxy.Runtime;

/// <summary>
/// Marks a setting, or a section of settings, that is only read when the node starts. All other settings are applied when the configuration file changes.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class RestartOnlyAttribute : Attribute;
