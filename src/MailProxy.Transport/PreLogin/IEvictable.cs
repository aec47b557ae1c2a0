namespace MailProxy.Transport.PreLogin;

/// <summary>A session that can end with a temporary failure.</summary>
public interface IEvictable
{
    /// <summary>Ends the session soon. It must not block.</summary>
    void OnEvicted();
}
