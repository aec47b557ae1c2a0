using System.Net;
using MailProxy.Transport.PreLogin;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Testing;

public static class BudgetPressure
{
    /// <summary>Takes the whole budget for a moment, so that each connection is evicted that may be.</summary>
    public static void EvictAll(this PreLoginBudget budget)
    {
        using var listener = budget.AddListener(() => new IPEndPoint(IPAddress.Loopback, 0), null, NullLogger.Instance);
        using var charge = listener.Enter(new DefaultConnectionContext());
        if (!charge.TryProtect())
        {
            throw new InvalidOperationException("The budget is too small.");
        }

        charge.Set(MemoryUse.Mail, budget.Limit);
    }
}
