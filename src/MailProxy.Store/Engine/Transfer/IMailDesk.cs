using System.Runtime.CompilerServices;

namespace MailProxy.Store.Engine.Transfer;

/// <summary>Exports mail from a store and imports mail into it, for operators' commands. The store may be in this process or in another.</summary>
public interface IMailDesk : IAsyncDisposable
{
    /// <exception cref="IOException">The mail cannot be read.</exception>
    /// <exception cref="StoreFaultException">The store has refused the request.</exception>
    IAsyncEnumerable<MailItem> ReadAsync(MailRequest request, CancellationToken stop);

    /// <summary>Adds mail, and deletes nothing. A user or mailbox that the store refuses is named in the counts, and passed over.</summary>
    /// <exception cref="IOException">The mail cannot be read.</exception>
    /// <exception cref="StoreFaultException">The store has failed, or its disk is full.</exception>
    Task ImportAsync(IAsyncEnumerable<MailItem> items, TransferCounts counts, CancellationToken stop);

    /// <summary>Takes from a backup only the messages that are damaged here, or that are set aside without a mailbox.</summary>
    /// <inheritdoc cref="ImportAsync"/>
    Task HealAsync(IAsyncEnumerable<MailItem> items, TransferCounts counts, CancellationToken stop);
}
