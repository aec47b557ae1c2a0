namespace MailProxy.Proxy.Submission;

/// <summary>The rules for submitted mail that the proxy relays itself. If the user's store handles the submission, the store's own rules apply.</summary>
public sealed class SubmissionOptions
{
    /// <summary>
    /// Who accepts the mail that users send: splice or relay. With splice, the user's store accepts the mail and applies its own rules. If that store offers no
    /// submission, the proxy relays the mail. With relay, the proxy relays all mail, and the settings in this section apply to all users.
    /// </summary>
    public SubmissionMode Mode { get; set; } = SubmissionMode.Splice;

    /// <summary>
    /// Envelope senders that a user may use: own, owndomain or any. The value own allows the user's addresses and aliases in the directory. The value owndomain
    /// also allows every address in the user's domain. The value any allows every address. The null sender is always allowed.
    /// </summary>
    public SenderRule Sender { get; set; } = SenderRule.Own;

    /// <summary>Maximum number of recipients of one message. 0: only Limits:Recipients applies.</summary>
    [Range(0, 100_000)]
    public int Recipients { get; set; }

    /// <summary>
    /// Maximum number of messages that one user may send per hour. Refused and deferred ones do not count. Requires that Mode is set to relay. 0: no limit.
    /// </summary>
    /// <remarks>By default a user's messages are not limited, because only the operator knows how much users send. Gmail allows 2,000 messages a day.</remarks>
    [Range(0, 1_000_000)]
    public int MessagesPerHour { get; set; }

    /// <summary>
    /// Maximum number of recipients to whom one user may send per hour. Refused and deferred ones do not count. Requires that Mode is set to relay.
    /// 0: no limit.
    /// </summary>
    /// <remarks>For comparison: Exchange Online allows 10,000 recipients a day.</remarks>
    [Range(0, 1_000_000)]
    public int RecipientsPerHour { get; set; }

    /// <summary>A user who sends to this many recipients in other domains within an hour is reported as a problem. 0: nobody is.</summary>
    [Range(0, 1_000_000)]
    public int AlarmRecipients { get; set; } = 200;

    /// <summary>Put the user's login name into the message's Received header, where every recipient can read it.</summary>
    /// <remarks>
    /// By default the Received: field does not contain the user's name. The login name may differ from the user's mail address, and recipients need not know
    /// it.
    /// </remarks>
    public bool TraceUser { get; set; }

    public IEnumerable<string> Validate(string path)
    {
        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }

        foreach (var (name, value) in new[] { (nameof(MessagesPerHour), MessagesPerHour), (nameof(RecipientsPerHour), RecipientsPerHour) })
        {
            if (value > 0 && Mode == SubmissionMode.Splice)
            {
                yield return $"{path}:{name}: messages are counted where the proxy relays; set {path}:{nameof(Mode)} to relay, or users whose store takes submission send without limit.";
            }
        }
    }
}

/// <summary>The server that takes a user's messages after login.</summary>
public enum SubmissionMode
{
    /// <summary>If the user's store offers submission, the store takes the messages. If not, the proxy itself takes them.</summary>
    Splice,

    /// <summary>The proxy itself always takes the messages, and its rules and limits apply to everybody.</summary>
    Relay,
}
