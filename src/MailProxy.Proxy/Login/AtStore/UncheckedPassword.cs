namespace MailProxy.Proxy.Login.AtStore;

/// <summary>A client's password that the directory has left to the store.</summary>
/// <param name="pending">Counts the store's verdict. Null if the client's wrong passwords are not counted.</param>
internal sealed class UncheckedPassword(IPendingVerdict? pending) : IDisposable
{
    public static UncheckedPassword? Of(AuthenticationResult result) => result.IsUnchecked ? new(result.Pending) : null;

    public void Accepted() => pending?.Accepted();

    /// <summary>Turns the store's refusal of this password into a wrong password. Other failures stay as they are.</summary>
    public FailureReport Judge(FailureReport report)
    {
        if (!report.MayBeWrongPassword)
        {
            return report;
        }

        pending?.Refused();
        return report.IsAboutCredentials ? new FailureReport(ProxyFailure.BadCredentials, $"wrong password: {report.Detail}", null) : report;
    }

    public void Dispose() => pending?.Dispose();
}
