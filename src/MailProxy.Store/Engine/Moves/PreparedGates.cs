namespace MailProxy.Store.Engine.Moves;

/// <summary>Keeps what a move back has read before its hold. Without it, the activation reads both copies again.</summary>
internal sealed class PreparedGates(TimeProvider time)
{
    private const int MaxUsers = 1_000;
    private const int MaxDigests = 2_000_000;

    private static readonly TimeSpan Keep = TimeSpan.FromMinutes(15);

    private readonly List<(string User, string Move, long Since, DeletionGate Gate)> _gates = [];

    /// <summary>Removes the gate, so that only one request uses it.</summary>
    public DeletionGate? Take(string user, string move)
    {
        lock (_gates)
        {
            ForgetOld();
            var gate = _gates.Find(one => one.User == user && one.Move == move).Gate;
            _gates.RemoveAll(one => one.User == user);
            return gate;
        }
    }

    public void Put(string user, string move, DeletionGate gate)
    {
        lock (_gates)
        {
            while (_gates.Count >= MaxUsers || _gates.Sum(one => one.Gate.Reader.Count) > MaxDigests)
            {
                _gates.RemoveAt(0);
            }

            _gates.Add((user, move, time.GetTimestamp(), gate));
        }
    }

    public void ForgetOld()
    {
        lock (_gates)
        {
            _gates.RemoveAll(one => time.GetElapsedTime(one.Since) > Keep);
        }
    }
}
