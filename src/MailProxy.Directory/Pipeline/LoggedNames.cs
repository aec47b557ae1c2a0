namespace MailProxy.Directory.Pipeline;

/// <summary>Keeps passwords out of the log. People sometimes type theirs in place of their name.</summary>
/// <param name="showUnknown">See <see cref="ThrottleOptions.ShowUnknownUsers"/>.</param>
/// <param name="known">What this node has learnt from logins and mail, or null.</param>
internal sealed class LoggedNames(IDirectoryProvider directory, bool? showUnknown, IKnownNames? known) : DelegatingDirectory(directory)
{
    public override bool MayLog(string name, AuthenticationResult? answer)
    {
        var isListed = answer is { IsListed: true } or { IsLocked: true } or { User.IsOfStore: false, IsUnchecked: false };
        if (showUnknown == true || isListed || name.Length == 0 || known?.Has(name) == true)
        {
            return true;
        }

        var hasDomain = name.LastIndexOf('@') > 0;
        return showUnknown is null && hasDomain && (Inner.HasDomainOf(name) || known?.HasDomainOf(name) == true);
    }
}
