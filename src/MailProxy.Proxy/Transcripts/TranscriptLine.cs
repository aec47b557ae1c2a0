namespace MailProxy.Proxy.Transcripts;

/// <summary>One line in the transcript of a login, as shown to an operator.</summary>
/// <param name="Milliseconds">The time since the client connected.</param>
/// <param name="Session">The session's id.</param>
/// <param name="From">
/// The sender of the line: <c>client</c>, <c>proxy</c> or <c>store</c>. The value <c>note</c> marks a remark by the proxy that is not part of the dialogue.
/// </param>
/// <param name="To">For lines that the proxy sent, the receiver: <c>client</c> or <c>store</c>. Empty for all other lines.</param>
/// <param name="Text">The line without passwords, tokens and other secrets.</param>
public readonly record struct TranscriptLine(DateTimeOffset Time, double Milliseconds, string Session, string From, string To, string Text);
