namespace MailProxy.Directory.Providers.Stores;

/// <summary>Why a store has not judged a password.</summary>
public interface IStoreFault
{
    string Detail { get; }
}
