namespace MailProxy.Protocols.Conversations;

[Flags]
internal enum ConversationFlags : ushort
{
    None = 0,

    // The proxy must end the conversation as soon as every command has its answer.
    IsEnding = 1,

    // The client or the store has said goodbye (LOGOUT, QUIT or BYE), so the proxy must not say it again.
    IsLeaving = 2,

    // The proxy cannot follow the conversation, because it is encrypted, compressed or invalid.
    IsOpaque = 4,

    // IMAP: the line being read is an IDLE command.
    IsIdleLine = 8,

    // IMAP: the client has sent IDLE. The client's next line ends IDLE.
    IsIdle = 16,

    // POP3: the proxy has held back the client's last command. The client waits for an answer. The proxy will send its goodbye as that answer.
    IsAsked = 32,

    // The client has sent LOGOUT or QUIT.
    HasQuit = 64,

    // The store has refused the last command before LOGOUT or QUIT. In SMTP: a command since the last message began.
    IsRefused = 128,

    // IMAP: the store has refused a command because of a fault of its own.
    HasFault = 256,
}
