namespace MailProxy.Directory.Providers.Static;

/// <summary>
/// The settings in the section <c>Directory:Static</c>. This directory is for tests and benchmarks. It accepts every user name, and all users have the same
/// password.
/// </summary>
public sealed class StaticDirectoryOptions
{
    /// <summary>Password of all users, with its scheme: {PLAIN}secret.</summary>
    public string Password { get; set; } = "";

    /// <summary>Local domains. Required with an MX or LMTP listener. Empty: every domain is local.</summary>
    public List<string> Domains { get; set; } = [];

    public IEnumerable<string> Validate(string path) =>
        PasswordParser.TryParse(Password, out _, out var error) ? [] : [$"{path}:Password: {error}."];
}
