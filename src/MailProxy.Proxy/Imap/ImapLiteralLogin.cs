namespace MailProxy.Proxy.Imap;

/// <summary>
/// LOGIN with synchronizing literals (RFC 9051 4.3), for a name or password that cannot be quoted. Each literal costs a round trip, so this is only for stores
/// that have neither LITERAL+ nor AUTH=PLAIN. The methods write no CRLF.
/// </summary>
internal sealed class ImapLiteralLogin
{
    private readonly Queue<ReadOnlyMemory<byte>> _arguments;

    private ImapLiteralLogin(ReadOnlyMemory<byte>[] arguments) => _arguments = new(arguments);

    /// <summary>Writes the command up to its first literal. Returns null, and writes nothing, if not even a literal can carry the name or password.</summary>
    public static ImapLiteralLogin? TryBegin(ProtocolConnection store, StoreLeg leg)
    {
        ReadOnlyMemory<byte>[] arguments = [Encoding.UTF8.GetBytes(leg.User), leg.Secret.Octets];
        if (!Array.TrueForAll(arguments, static argument => ImapStringWriter.CanWriteString(argument.Span, literalPlus: true)))
        {
            return null;
        }

        var login = new ImapLiteralLogin(arguments);
        login.WriteUpToLiteral(store.Write("L LOGIN"u8));
        return login;
    }

    /// <summary>Answers the store's "+" with the announced literal and what follows it. If none is announced, "*" is the answer.</summary>
    public ProtocolConnection Continue(ProtocolConnection store) =>
        _arguments.TryDequeue(out var literal) ? WriteUpToLiteral(store.Write(literal.Span)) : store.Write("*"u8);

    private ProtocolConnection WriteUpToLiteral(ProtocolConnection store)
    {
        while (_arguments.TryPeek(out var next))
        {
            if (!ImapStringWriter.TryWriteString(store.Write(" "u8).Output, next.Span, literalPlus: false))
            {
                return store.Write(string.Create(CultureInfo.InvariantCulture, $"{{{next.Length}}}"));
            }

            _arguments.Dequeue();
        }

        return store;
    }
}
