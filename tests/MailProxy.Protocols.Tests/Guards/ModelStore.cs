using System.Text;
using MailProxy.Protocols.Guards;
using Xunit;

namespace MailProxy.Protocols.Tests.Guards;

/// <summary>A store that shares no code with the guards. It plays one session, whose octets are cut at random.</summary>
internal abstract class ModelStore
{
    private string _replies = "";

    /// <summary>All that the store has received.</summary>
    public string Heard { get; private set; } = "";

    /// <summary>All that the client has received.</summary>
    public string Told { get; private set; } = "";

    /// <summary>What the store has taken for verbs, in upper case.</summary>
    public List<string> Verbs { get; } = [];

    /// <summary>The messages, scripts or literals that the store has taken.</summary>
    public List<string> Contents { get; } = [];

    protected string Unread { get; private set; } = "";

    /// <summary>Plays sessions of random words, and checks each store. A session's cuts must not change its result.</summary>
    public static void Explore<T>(Func<SessionGuard> guard, Func<T> store, string[] words, Action<T> check)
        where T : ModelStore
    {
        for (var seed = 0; seed < 1_500; seed++)
        {
            var random = new Random(seed);
            var client = string.Concat(random.GetItems(words, random.Next(1, 25)));
            var (whole, cut, first, second) = (store(), store(), guard(), guard());
            whole.Play(first, client);
            cut.Play(second, client, random);
            try
            {
                check(whole);
                check(cut);
                if (first.Problem is null && second.Problem is null && whole.IsInStep)
                {
                    Assert.Equal((whole.Heard, whole.Told), (cut.Heard, cut.Told));
                }
            }
            catch (Exception exception)
            {
                Assert.Fail($"seed {seed}: {exception.Message}\n{client}");
            }
        }
    }

    /// <summary>False if the store has sent more replies than it has got commands.</summary>
    protected bool IsInStep { get; set; } = true;

    /// <param name="random">Cuts the octets and orders the steps. If null, nothing is cut.</param>
    public void Play(SessionGuard guard, string client, Random? random = null)
    {
        var buffer = new byte[70_000];
        while (true)
        {
            var mayClientSend = client.Length > 0 && !guard.IsHolding;
            if (mayClientSend && (_replies.Length == 0 || random?.Next(2) != 0))
            {
                guard.FromClient(Cut(ref client, random));
            }
            else if (_replies.Length > 0)
            {
                var octets = Cut(ref _replies, random);
                Told += Encoding.Latin1.GetString(octets, 0, guard.FromStore(octets));
            }
            else
            {
                return;
            }

            while (guard.HasOutput(isToStore: true) || guard.HasOutput(isToStore: false))
            {
                Told += Encoding.Latin1.GetString(buffer, 0, guard.Take(isToStore: false, buffer));
                var heard = Encoding.Latin1.GetString(buffer, 0, guard.Take(isToStore: true, buffer));
                (Heard, Unread) = (Heard + heard, Unread + heard);
            }

            while (TryRead())
            {
            }
        }
    }

    /// <summary>Returns false if the store needs more octets.</summary>
    protected abstract bool TryRead();

    protected string Consume(int length)
    {
        var taken = Unread[..length];
        Unread = Unread[length..];
        return taken;
    }

    protected bool Reply(string lines)
    {
        _replies += lines + "\r\n";
        return true;
    }

    private static byte[] Cut(ref string text, Random? random)
    {
        var length = Math.Min(text.Length, random?.Next(1, random.Next(2) == 0 ? 4 : 4 + (text.Length / 4)) ?? text.Length);
        var piece = Encoding.Latin1.GetBytes(text[..length]);
        text = text[length..];
        return piece;
    }
}
