namespace MailProxy.Store.Pop3;

/// <summary>One AUTH command (RFC 5034): <c>"AUTH" [SP mechanism [SP initial-response]]</c>.</summary>
internal sealed class Pop3Login(Pop3Session session)
{
    public async ValueTask RunAsync(ReadOnlySequence<byte> argument)
    {
        if (argument.IsEmpty)
        {
            await session.Say($"+OK\r\n{string.Concat(session.Access.Mechanisms(session.Peer.Tls).Select(name => name + "\r\n"))}.");
            return;
        }

        var space = argument.PositionOf((byte)' ');
        var mechanism = Encoding.UTF8.GetString(space is { } end ? argument.Slice(0, end) : argument).ToUpperInvariant();
        var initial = space is { } position ? argument.Slice(argument.GetPosition(1, position)).ToArray() : null;
        var (ending, result) = await new SaslExchange(session.Access, session.Peer.Tls, "pop3", AskAsync).RunAsync(mechanism, initial);
        await (ending switch
        {
            SaslEnd.Judged => AnswerAsync(result),
            SaslEnd.NotOffered => session.RefuseLoginAsync("-ERR [AUTH] This mechanism is not available here.", "mechanism not offered"),
            SaslEnd.Cancelled => session.RefuseLoginAsync("-ERR Authentication cancelled.", "cancelled"),
            SaslEnd.NotBase64 => session.RefuseLoginAsync("-ERR Invalid SASL response.", "response is not base64"),
            _ => ValueTask.CompletedTask,
        });
    }

    // Asks the client for a response. Returns null if the session has ended, or if an error has been sent.
    private async ValueTask<byte[]?> AskAsync(string challenge)
    {
        await session.Say("+ " + challenge);
        var read = await session.ReadLineAsync(SaslExchange.LineLimit + "\r\n".Length);
        switch (read.Status)
        {
            case LineReadStatus.Done:
                return read.Line;
            case LineReadStatus.Malformed:
                await session.RefuseLoginAsync("-ERR Invalid SASL response.", "response is not a valid line");
                return null;
            default:
                session.End(read.Status);
                return null;
        }
    }

    private async ValueTask AnswerAsync(AccessResult result)
    {
        switch (result.Outcome)
        {
            case AccessOutcome.Granted:
                await OpenAsync(result);
                break;
            case AccessOutcome.Unavailable:
                await session.Say("-ERR [SYS/TEMP] Temporary failure, please try again later.");
                break;
            case AccessOutcome.Malformed:
                await session.RefuseLoginAsync("-ERR Invalid SASL response.", result.Detail);
                break;
            default:
                await session.RefuseLoginAsync("-ERR [AUTH] Authentication failed.", result.Detail);
                break;
        }
    }

    private async ValueTask OpenAsync(AccessResult result)
    {
        try
        {
            await session.Say(
                await session.TryLogInAsync(result) ? "+OK Maildrop locked and ready." : "-ERR [IN-USE] Another session has locked this maildrop.");
        }
        catch (StoreFaultException fault) when (fault.Kind is StoreFaultKind.UserHeld or StoreFaultKind.UserMoved)
        {
            await session.Say(
                fault.Kind == StoreFaultKind.UserHeld ? "-ERR [SYS/TEMP] Your mail is being moved, please try again in a moment."
                : fault.Referral is { Pop3Port: { } port } to ? $"-ERR {Referrals.Pop3(fault.User, to.Host, port)} Your mail is on another server."
                : "-ERR [SYS/TEMP] Your mail is on another server, please try again later.");
        }
        catch (StoreFaultException fault) when (fault.Kind == StoreFaultKind.TooEarly)
        {
            await session.Say("-ERR [LOGIN-DELAY] You look for mail too often, please try again later.");
        }
        catch (Exception exception)
        {
            session.ReportFault(exception, "opening a maildrop");
            await session.Say("-ERR [SYS/TEMP] The store failed, please try again later.");
        }
    }
}
