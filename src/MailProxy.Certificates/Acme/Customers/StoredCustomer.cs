namespace MailProxy.Certificates.Acme.Customers;

/// <summary>A customer's state as one proxy has it.</summary>
/// <param name="index">The key's ModifyIndex in Consul; 0 if Consul has no such key.</param>
/// <param name="isShared">False if Consul lacks this certificate, or has an older one.</param>
internal sealed class StoredCustomer(CustomerState state, ulong index, bool isShared, Lazy<ServerCertificate?> served)
{
    public StoredCustomer(CustomerState state, ulong index, bool isShared)
        : this(state, index, isShared, new(() => new AcmeState { Pem = state.Pem }.Load()))
    {
    }

    public CustomerState State => state;

    public ulong Index => index;

    public bool IsShared => isShared;

    public ServerCertificate? Served => served.Value;

    /// <summary>Keeps the loaded certificate if it is the same.</summary>
    public StoredCustomer Then(CustomerState next, ulong nextIndex, bool isNextShared) =>
        next.Pem == state.Pem ? new(next with { Pem = state.Pem }, nextIndex, isNextShared, served) : new(next, nextIndex, isNextShared);
}
