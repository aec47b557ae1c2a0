using System.Text.Json;
using MailProxy.Laboratory.Formats;
using MailProxy.Store.Engine;

namespace MailProxy.Laboratory;

/// <summary>Delivers the same mail to the heap engine with each setting of <c>Store:SingleInstance</c>, and reads it back.</summary>
internal static class SingleInstanceRun
{
    private const int Users = 100;
    private const int Sessions = 20;

    public static async Task RunAsync(string folder, int count)
    {
        var mix = new MailMix(1);
        var mail = Enumerable.Range(0, count)
            .Select(number =>
            (Content: mix.NextMessage(), To: Enumerable.Range(number, mix.NextRecipients()).Select(user => $"user{user % Users}@example.org").ToList()))
            .ToList();

        // The first round is a warm-up for the JIT compiler.
        foreach ((var round, var setting) in ((SingleInstance[])[SingleInstance.Parts, .. Enum.GetValues<SingleInstance>()]).Index())
        {
            var data = Path.Combine(folder, $"{round}");
            await using var heap = new EngineFormat(new() { Data = data, SingleInstance = setting });
            var began = Environment.CpuUsage.TotalTime;
            await Parallel.ForEachAsync(
                mail, new ParallelOptions { MaxDegreeOfParallelism = Sessions }, async (one, _) => await heap.DeliverAsync(one.To, one.Content));
            var (delivered, stored) = (Environment.CpuUsage.TotalTime, Directory.GetFiles(Path.Combine(data, "heap")).Sum(file => new FileInfo(file).Length));
            long read = 0;
            for (var user = 0; user < Users; user++)
            {
                read += (await heap.LogInAsync($"user{user}@example.org", _ => false)).Sum(message => message.LongLength);
            }

            if (read != mail.Sum(one => one.Content.LongLength * one.To.Count))
            {
                throw new InvalidDataException("The heap gave back other messages than it got.");
            }

            if (round > 0)
            {
                Console.WriteLine(JsonSerializer.Serialize(new
                {
                    setting = setting.ToString().ToLowerInvariant(),
                    mailboxOctets = read,
                    storedOctets = stored,
                    deliveryMicroseconds = (delivered - began).TotalMicroseconds / count,
                    readMicroseconds = (Environment.CpuUsage.TotalTime - delivered).TotalMicroseconds / mail.Sum(one => one.To.Count),
                }));
            }
        }
    }
}
