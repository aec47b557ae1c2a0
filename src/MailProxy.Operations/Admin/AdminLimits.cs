namespace MailProxy.Operations.Admin;

public static class AdminLimits
{
    /// <summary>The longest drain: one day, in seconds.</summary>
    public const int MostDrainSeconds = 86_400;

    /// <summary>The longest time for which an operator can watch logins: one hour, in seconds.</summary>
    public const int MostTraceSeconds = 3_600;
}
