using System.ComponentModel.DataAnnotations;

namespace MailProxy.Http.SignIn;

/// <summary>The section <c>Http:SignIn</c>: a sign-in page for web applications that have no login of their own.</summary>
public sealed class SignInOptions
{
    /// <summary>
    /// File with the key that encrypts the cookies of signed-in users: at least 32 random bytes, the same on all proxies (openssl rand -out FILE 32). If empty,
    /// there is no sign-in page, and browsers ask for the password themselves.
    /// </summary>
    public string KeyFile { get; set; } = "";

    /// <summary>Time after which users must sign in again.</summary>
    [Range(typeof(TimeSpan), "00:01:00", "30.00:00:00")]
    public TimeSpan Lifetime { get; set; } = TimeSpan.FromHours(12);

    public bool IsOn => KeyFile.Length > 0;

    public IEnumerable<string> Validate(string path)
    {
        if (IsOn && Directory.KeyFile.Read(KeyFile).Problem is { } problem)
        {
            yield return $"{path}:{nameof(KeyFile)}: {problem}";
        }

        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }
    }
}
