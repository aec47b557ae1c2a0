using System.Collections.Concurrent;
using System.Globalization;
using MailProxy.EndToEnd.Tests.Rig;

namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>A user, and the messages that the servers have acknowledged for this user.</summary>
internal sealed class ChaosUser(int number, ChaosJournal journal)
{
    private readonly ConcurrentDictionary<string, string> _attempted = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _acknowledged = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<uint, string> _ids = new();
    private long _validity;

    /// <summary>Canonical name.</summary>
    public string Name { get; } = NameOf(number);

    /// <summary>The user's store at the start.</summary>
    public string FirstHome { get; } = HomeOf(number);

    /// <summary>The user's current store, as far as the operators know.</summary>
    public string Home { get; set; } = HomeOf(number);

    /// <summary>The number of messages that must be in the mailbox. Nothing deletes messages.</summary>
    public int Acknowledged => _acknowledged.Count;

    /// <summary>The number of messages that were sent, and so may be in the mailbox.</summary>
    public int Attempted => _attempted.Count;

    /// <summary>The ids of the acknowledged messages.</summary>
    public ICollection<string> AcknowledgedIds => _acknowledged.Keys;

    /// <summary>Returns the name of the user with this number.</summary>
    public static string NameOf(int number) => string.Create(CultureInfo.InvariantCulture, $"user{number}@example.org");

    /// <summary>Returns the initial store of the user with this number.</summary>
    public static string HomeOf(int number) => string.Create(CultureInfo.InvariantCulture, $"store-{1 + (number % ChaosCluster.Size)}");

    /// <summary>Records that a message is being sent. From this point it may be in the mailbox.</summary>
    public void Attempt(string id, string message) => _attempted[id] = message;

    /// <summary>Records that a message was acknowledged. From this point it must be in the mailbox.</summary>
    public void Acknowledge(string id) => _acknowledged[id] = true;

    /// <summary>
    /// Checks the message count that a session sees. <paramref name="before"/> is the number of messages that were acknowledged before its login.
    /// </summary>
    public void SeeCount(int count, int before, string how)
    {
        var most = Attempted;
        if (count < before || count > most)
        {
            journal.Violate(Name, $"{how}: {count} messages are there; {before} were acknowledged before the login, {most} were ever sent");
        }
    }

    /// <summary>Checks that INBOX's UIDVALIDITY never changes.</summary>
    public void SeeValidity(uint validity)
    {
        var before = Interlocked.CompareExchange(ref _validity, validity, 0);
        if (before != 0 && before != validity)
        {
            journal.Violate(Name, $"UIDVALIDITY was {before} and is {validity}");
        }
    }

    /// <summary>Checks the message that a session sees under a UID.</summary>
    public void See(uint uid, string id, string how)
    {
        if (!_attempted.ContainsKey(id))
        {
            journal.Violate(Name, $"{how}: UID {uid} is '{id}', which nobody sent");
        }
        else if (_ids.GetOrAdd(uid, id) is var other && other != id)
        {
            journal.Violate(Name, $"{how}: UID {uid} was {other} and is {id}");
        }
    }

    /// <summary>Checks that a message has the content that was sent.</summary>
    public void Read(string id, string content, string how)
    {
        if (!_attempted.TryGetValue(id, out var message) || Messages.WithoutTrace(System.Text.Encoding.Latin1.GetBytes(content)) != message)
        {
            journal.Violate(Name, $"{how}: message '{id}' has other content than was sent");
        }
    }
}
