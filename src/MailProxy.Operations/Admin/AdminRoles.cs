namespace MailProxy.Operations.Admin;

public static class AdminRoles
{
    /// <summary>Returns the role of the client that sent this request.</summary>
    public static AdminRole Role(this HttpContext context) => context.Items[typeof(AdminRole)] as AdminRole? ?? AdminRole.Reader;

    /// <summary>Returns the name of the client's own token, or null if it has sent a shared token or none.</summary>
    public static string? TokenName(this HttpContext context) => context.Items[typeof(NamedToken)] as string;

    internal static void SetRole(this HttpContext context, AdminRole role, string? tokenName)
    {
        context.Items[typeof(AdminRole)] = role;
        context.Items[typeof(NamedToken)] = tokenName;
    }
}
