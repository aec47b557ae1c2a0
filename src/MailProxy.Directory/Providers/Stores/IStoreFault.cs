namespace MailProxy.Directory.Providers.Stores;

/// <summary>Why a store has neither accepted a login nor called its password wrong.</summary>
public interface IStoreFault
{
    string Detail { get; }

    /// <summary>True if a wrong password may get the same refusal, which must therefore count as one.</summary>
    bool MayBeWrongPassword { get; }
}
