namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>
/// The passwords that are being checked for one user and IP address. If a user's mail programs log in at the same time, they send the same password. Somebody
/// who sends many different passwords at once is guessing. This class is not thread-safe.
/// </summary>
internal sealed class RunningAttempts
{
    private int _first;
    private int _firstCount;
    private Dictionary<int, int>? _others;

    public int Different => (_firstCount > 0 ? 1 : 0) + (_others?.Count ?? 0);

    public bool Contains(int mark) => (_firstCount > 0 && _first == mark) || _others?.ContainsKey(mark) == true;

    public void Add(int mark)
    {
        if (_others?.TryGetValue(mark, out var count) == true)
        {
            _others[mark] = count + 1;
        }
        else if (_firstCount == 0 || _first == mark)
        {
            (_first, _firstCount) = (mark, _firstCount + 1);
        }
        else
        {
            (_others ??= [])[mark] = 1;
        }
    }

    public void Remove(int mark)
    {
        if (_others?.TryGetValue(mark, out var count) == true)
        {
            if (count > 1)
            {
                _others[mark] = count - 1;
            }
            else
            {
                _others.Remove(mark);
            }
        }
        else if (_firstCount > 0 && _first == mark)
        {
            _firstCount--;
        }
    }
}
