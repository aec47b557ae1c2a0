namespace MailProxy.Proxy.Milter;

/// <summary>Tells a milter on a new connection what the client has said before its message.</summary>
internal static class MilterEnvelope
{
    /// <summary>Returns the first verdict that is not "go on", if there is one.</summary>
    public static async ValueTask<MilterVerdict> TellAsync(MilterSession milter, RelayEnvelope envelope, IReadOnlyList<JudgedRecipient> recipients)
    {
        var verdict = await milter.ConnectAsync();
        verdict = verdict == MilterVerdict.GoOn ? await milter.HeloAsync() : verdict;
        verdict = verdict == MilterVerdict.GoOn ? await milter.MailAsync(envelope.Sender, Parameters(envelope)) : verdict;
        for (var i = 0; i < recipients.Count && verdict == MilterVerdict.GoOn; i++)
        {
            if (recipients[i].RefusedBy is null)
            {
                verdict = await milter.RecipientAsync(recipients[i].Address);
            }
            else if (recipients[i].RefusedBy == milter.Options)
            {
                // The client has its answer. But the milter may hold this recipient against the message, as with a spam trap.
                await milter.RecipientAsync(recipients[i].Address);
            }
        }

        return verdict;
    }

    private static IEnumerable<string> Parameters(RelayEnvelope envelope)
    {
        if (envelope.DeclaredSize is { } size)
        {
            yield return string.Create(System.Globalization.CultureInfo.InvariantCulture, $"SIZE={size}");
        }

        if (envelope.IsEightBit)
        {
            yield return "BODY=8BITMIME";
        }

        if (envelope.IsInternational)
        {
            yield return "SMTPUTF8";
        }
    }
}

/// <param name="RefusedBy">Null if all milters have accepted the recipient.</param>
internal sealed record JudgedRecipient(string Address, MilterServerOptions? RefusedBy);
