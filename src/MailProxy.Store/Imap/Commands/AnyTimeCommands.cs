namespace MailProxy.Store.Imap.Commands;

/// <summary>CAPABILITY, NOOP, LOGOUT (RFC 9051 6.1), ID (RFC 2971), ENABLE (RFC 5161) and COMPRESS (RFC 4978).</summary>
internal static class AnyTimeCommands
{
    // ID may have at most 30 pairs, with values of at most 1,024 octets (RFC 2971 3.3).
    private const int IdPairs = 30;
    private const int IdValueLimit = 1_024;

    public static ValueTask<ImapReply> CapabilityAsync(ImapSession session, ImapCommand command)
    {
        session.Client.Write($"* CAPABILITY {session.Capabilities}\r\n");
        return ImapReply.Ok("CAPABILITY completed.");
    }

    public static ValueTask<ImapReply> NoopAsync(ImapSession session, ImapCommand command) =>
        ImapReply.Ok($"{command.Verb} completed.");

    public static ValueTask<ImapReply> LogoutAsync(ImapSession session, ImapCommand command)
    {
        session.Client.Write("* BYE Logging out.\r\n");
        session.IsEnding = true;
        return ImapReply.Ok("LOGOUT completed.");
    }

    public static ValueTask<ImapReply> IdAsync(ImapSession session, ImapCommand command)
    {
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        if (!TryReadId(ref arguments, out var peerSession))
        {
            return ImapReply.Bad("ID takes NIL or a list of names and values.");
        }

        session.PeerSession = peerSession ?? session.PeerSession;
        session.Client.Write("* ID (\"name\" \"MailProxy Store\")\r\n");
        return ImapReply.Ok("ID completed.");
    }

    public static ValueTask<ImapReply> EnableAsync(ImapSession session, ImapCommand command)
    {
        var names = Encoding.ASCII.GetString(command.Arguments.Span).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (names.Length == 0)
        {
            return ImapReply.Bad("ENABLE takes capabilities.");
        }

        // The answer leaves out capabilities that are unknown or cannot be enabled (RFC 5161 3.1).
        var enabled = names.Select(name => name.ToUpperInvariant()).Distinct().Where(name => name is "CONDSTORE" or "QRESYNC" or "UTF8=ACCEPT").ToList();
        session.IsQresync |= enabled.Contains("QRESYNC");
        session.Names = enabled.Contains("UTF8=ACCEPT") ? MailboxArgument.Utf8 : session.Names;
        if (enabled.Contains("CONDSTORE") || session.IsQresync)
        {
            session.UseCondstore();
        }

        session.Client.Write($"{string.Join(' ', enabled.Prepend("* ENABLED"))}\r\n");
        return ImapReply.Ok("ENABLE completed.");
    }

    public static ValueTask<ImapReply> CompressAsync(ImapSession session, ImapCommand command)
    {
        if (!Ascii.EqualsIgnoreCase(command.Arguments.Span, "DEFLATE"))
        {
            return ImapReply.Bad("COMPRESS takes DEFLATE.");
        }

        if (session.Client.IsCompressed)
        {
            return ImapReply.No("[COMPRESSIONACTIVE] DEFLATE is active already.");
        }

        // The tagged response is the last one that is not compressed (RFC 4978 3).
        session.Client.Write($"{session.Tag} OK DEFLATE is active.\r\n");
        session.Client.Compress();
        return ImapReply.AlreadySent;
    }

    private static bool TryReadId(ref ImapArgumentReader arguments, out string? peerSession)
    {
        peerSession = null;
        if (!arguments.TryRead((byte)'('))
        {
            return arguments.TryReadWord("NIL") && arguments.AtEnd;
        }

        for (var pair = 0; pair < IdPairs && !arguments.IsNext((byte)')'); pair++)
        {
            if ((pair > 0 && !arguments.TryReadSpace()) || !arguments.TryReadString(out var name) || !arguments.TryReadSpace())
            {
                return false;
            }

            if (!arguments.TryReadString(out var value) && !arguments.TryReadWord("NIL"))
            {
                return false;
            }

            if (value.Length <= IdValueLimit && Encoding.Latin1.GetString(name).Equals("x-session-id", StringComparison.OrdinalIgnoreCase))
            {
                peerSession = string.Concat(Encoding.UTF8.GetString(value).Where(c => !char.IsControl(c)));
            }
        }

        return arguments.TryRead((byte)')') && arguments.AtEnd;
    }
}
