using MailProxy.Fuzz.Tests.Parsers;
using MailProxy.Fuzz.Tests.Protocols;
using MailProxy.Fuzz.Tests.Store;

namespace MailProxy.Fuzz.Tests;

/// <summary>Some parsers, and how to feed them. Every exception that leaves <see cref="Run"/> is a finding.</summary>
internal abstract class FuzzTarget : IDisposable
{
    /// <summary>The targets whose seeded property tests are in this project.</summary>
    public static OrderedDictionary<string, Func<ParserTarget>> OfParsers { get; } = new()
    {
        ["proxy-commands"] = ClientCommands.Target,
        ["proxy-messages"] = MessageHeaders.Target,
        ["proxy-replies"] = StoreReplies.Target,
        ["tls-http"] = TlsAndHttp.Target,
        ["directory-answers"] = DirectoryAnswers.Target,
        ["users-files"] = UsersFiles.Target,
        ["consul"] = ConsulValues.Target,
        ["foreign-stores"] = ForeignAnswers.Target,
    };

    public static OrderedDictionary<string, Func<FuzzTarget>> All { get; } = new(
        OfParsers.Select(target => KeyValuePair.Create<string, Func<FuzzTarget>>(target.Key, target.Value)))
    {
        ["protocols-imap"] = ImapGrammar.Target,
        ["protocols-smtp"] = SmtpGrammar.Target,
        ["protocols-login"] = LoginGrammar.Target,
        ["protocols-other"] = OtherGrammar.Target,
        ["protocols-conversations"] = ConversationGrammar.Target,
        ["imap"] = () => new ImapTarget(),
        ["mime"] = () => new MimeTarget(),
        ["sieve"] = () => new SieveTarget(),
        ["heap"] = () => new HeapTarget(),
        ["backup"] = () => new BackupTarget(),
    };

    /// <summary>The beginnings of the names of the types whose coverage counts, without "MailProxy.". Code of background threads would only add noise.</summary>
    public abstract string[] Traced { get; }

    /// <summary>The names of the assemblies that have the traced types.</summary>
    public IEnumerable<string> TracedAssemblies => Traced.Select(prefix => $"MailProxy.{prefix.Split('.')[0]}").Distinct();

    /// <summary>How many octets a run may allocate: a fixed number, and a number for each octet of the input.</summary>
    public abstract (long Fixed, long PerOctet) Allowance { get; }

    /// <summary>False if <see cref="Trial"/> must not repeat a piece that has a line end.</summary>
    public virtual bool RepeatsLines => true;

    public abstract IEnumerable<byte[]> Seeds();

    /// <summary>Words of the grammar, in Latin-1. Coverage cannot lead to them, because .NET compares strings in its own code.</summary>
    public abstract IEnumerable<string> Words();

    /// <summary>Removes what the last run has left. This is neither traced nor counted.</summary>
    public virtual void Reset()
    {
    }

    public abstract void Run(byte[] input);

    public virtual void Dispose()
    {
    }
}
