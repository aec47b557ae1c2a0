namespace MailProxy.Moves.Bulk;

/// <summary>Tells the operator every 10 s how far a pass over many users is. Thread-safe.</summary>
/// <param name="what">Ends the sentence, such as "are looked up in the directory".</param>
internal sealed class ListingProgress(MoveContext context, int users, string what)
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private long _told = context.Time.GetTimestamp();
    private int _done;

    public void Add(int done)
    {
        lock (_gate)
        {
            _done += done;
            if (context.Time.GetElapsedTime(_told) >= Every)
            {
                _told = context.Time.GetTimestamp();
                context.Notes.WriteLine($"{_done} of {users} users {what}.");
            }
        }
    }
}
