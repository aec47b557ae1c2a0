using System.Text;
using MailProxy.Directory;
using MailProxy.Proxy.Login.AtStore;

namespace MailProxy.Proxy.Tests.Rig;

/// <summary>Creates fake tokens that show their store, user and protocol in plain text.</summary>
internal sealed class ReadableTokenSigner : IStoreTokenSigner
{
    public Secret Sign(string store, string user, string protocol, string sessionId) =>
        new(Encoding.ASCII.GetBytes($"{store}/{user.Replace('@', '~')}/{protocol}/{(sessionId.Length > 0 ? "session" : "none")}"));
}
