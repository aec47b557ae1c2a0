using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Moves.Chaos;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Servers.Chaos;

/// <summary>
/// Removes the lock files of killed Dovecots. If such a file names no process, Dovecot itself overrides it only after up to three
/// minutes. A client could not tell that wait from a proxy that never answers.
/// </summary>
internal sealed partial class StaleLocks : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _sweeping;

    /// <param name="age">Longer than a living process can hold a lock, also a frozen one.</param>
    public StaleLocks(string mail, TimeSpan age, ChaosJournal journal) => _sweeping = SweepAsync(mail, age, journal);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _sweeping;
        _stop.Dispose();
    }

    private async Task SweepAsync(string mail, TimeSpan age, ChaosJournal journal)
    {
        while (!_stop.IsCancellationRequested)
        {
            await Pace.PauseAsync(2_000, CancellationToken.None);
            foreach (var file in new DirectoryInfo(mail).GetFiles("*lock", SearchOption.AllDirectories))
            {
                if (TryRemove(file, age))
                {
                    journal.Count("lock files that killed servers left");
                    journal.Note("", $"{file.FullName} is removed");
                }
            }
        }
    }

    private static bool TryRemove(FileInfo file, TimeSpan age)
    {
        try
        {
            if (!file.Exists || DateTime.UtcNow - file.LastWriteTimeUtc < age || Owner().IsMatch(File.ReadAllText(file.FullName)))
            {
                return false;
            }

            file.Delete();
            return true;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }

    // The pid and the host.
    [GeneratedRegex(@"^\d+:")]
    private static partial Regex Owner();
}
