namespace MailProxy.Runtime;

/// <summary>
/// Finds out how many requests a server can have under way. The measure is the mean time of its answers under a light
/// load, so answers that are slow by nature are a part of it. Times are in seconds. Not thread-safe.
/// </summary>
/// <param name="least">The limit at the start, and its lowest value. So many requests are a light load.</param>
internal sealed class TurnLimit(int least)
{
    private const int Most = 1_000;

    // What an answer of the usual length adds to the limit.
    private const double Step = 0.5;

    // The load may make answers this much slower. If the proxy itself is the narrow place, open sessions wait as long.
    private const double LeastSlack = 0.3;

    private AnswerTimes _light;
    private AnswerTimes _recent;
    private AnswerTimes _measure;
    private double _limit = least;
    private int _coldAnswers;

    public int Value => (int)_limit;

    public void Reset() => _limit = least;

    public void Learn(double seconds, bool wasLoadLight)
    {
        // The first round meets code that is not compiled yet, and cold caches. So it is no measure.
        if (_coldAnswers < least)
        {
            _coldAnswers++;
            return;
        }

        _recent.Add(seconds);
        if (wasLoadLight)
        {
            _light.Add(seconds);
        }

        if (wasLoadLight || (Value == least && !_light.IsEmpty))
        {
            _measure = _light;
        }
        else if (_measure.IsEmpty || _recent.Tolerated < _measure.Mean)
        {
            // A server that was cold gets quicker in spite of the load. A storm never makes the measure slower.
            _measure = _recent;
        }
    }

    /// <summary>Each answer counts by its distance from the tolerated time, so that quick and slow ones even out.</summary>
    public void Adjust(double seconds)
    {
        if (!_measure.IsEmpty)
        {
            Change(Step * (_measure.Tolerated - seconds) / _measure.Slack);
        }
    }

    /// <summary>Call this for a failed request during which the server has answered nobody.</summary>
    public void Missed(double seconds)
    {
        if (seconds > _measure.Tolerated)
        {
            Change(-Step);
        }
    }

    private void Change(double by) => _limit = Math.Clamp(_limit + by, least, Math.Max(least, Most));

    /// <summary>The moving mean of answers' times, and their mean distance from it.</summary>
    private struct AnswerTimes
    {
        private const int Remembered = 32;

        private int _count;
        private double _spread;

        public double Mean { get; private set; }

        public readonly bool IsEmpty => _count == 0;

        // The mean of uneven answers is less certain.
        public readonly double Slack => Math.Max(LeastSlack, _spread);

        public readonly double Tolerated => Mean + Slack;

        public void Add(double seconds)
        {
            _count = Math.Min(_count + 1, Remembered);
            Mean += (seconds - Mean) / _count;
            _spread += (Math.Abs(seconds - Mean) - _spread) / _count;
        }
    }
}
