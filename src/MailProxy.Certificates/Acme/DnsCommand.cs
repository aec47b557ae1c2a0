using System.Buffers.Text;
using System.ComponentModel;
using System.Diagnostics;
using System.Security.Cryptography;

namespace MailProxy.Certificates.Acme;

/// <summary>
/// Answers the challenge dns-01 (RFC 8555 8.4) by the operator's program. The command line is <c>PROGRAM add|remove RECORD VALUE</c>, and no shell reads it.
/// </summary>
internal sealed class DnsCommand(AcmeOptions options, ILogger logger, TimeProvider time)
{
    // So many characters of the program's standard error are kept for the message.
    private const int LongestComplaint = 400;

    // The time for removing records after the order was cancelled, for example because the proxy stops.
    private static readonly TimeSpan LastTidying = TimeSpan.FromSeconds(5);

    // The time to wait for the rest of a failed program's output. A process that the program has left behind may keep the pipe open.
    private static readonly TimeSpan LastWords = TimeSpan.FromSeconds(5);

    /// <summary>Adds the TXT records, calls <paramref name="validate"/>, and removes the records, whatever the result.</summary>
    public async Task WithRecordsAsync(IReadOnlyList<AcmeChallenge> challenges, Func<Task> validate, CancellationToken stop)
    {
        var tried = new List<AcmeChallenge>();
        try
        {
            foreach (var challenge in challenges)
            {
                // A program that fails may have added the record all the same.
                tried.Add(challenge);
                await RunAsync("add", challenge, stop);
            }

            await validate();
        }
        finally
        {
            using var tidying = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
            await using var hurry = stop.Register(() => tidying.CancelAfter(LastTidying));
            foreach (var challenge in tried)
            {
                try
                {
                    await RunAsync("remove", challenge, tidying.Token);
                }
                catch (Exception exception) when (exception is AcmeException or OperationCanceledException)
                {
                    logger.LogWarning("ACME: the TXT record {Record} may still be there: {Problem}", RecordOf(challenge), exception.Message);
                }
            }
        }
    }

    private static string RecordOf(AcmeChallenge challenge) => $"_acme-challenge.{challenge.Name}.";

    private static async Task<string> BeginningOfAsync(StreamReader output, CancellationToken stop)
    {
        var beginning = new char[LongestComplaint];
        var length = await output.ReadBlockAsync(beginning, stop);
        await output.BaseStream.CopyToAsync(Stream.Null, stop);
        return new string(beginning, 0, length).Trim();
    }

    private async Task RunAsync(string verb, AcmeChallenge challenge, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        var what = $"'{options.DnsCommand} {verb} {RecordOf(challenge)}'";
        using var process = Start(verb, challenge);
        using var limit = new CancellationTokenSource(options.DnsTimeout, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stop);
        process.StandardInput.Close();
        var complaint = BeginningOfAsync(process.StandardError, end.Token);
        var reading = Task.WhenAll(complaint, process.StandardOutput.BaseStream.CopyToAsync(Stream.Null, end.Token));
        try
        {
            await process.WaitForExitAsync(end.Token);
            if (process.ExitCode != 0)
            {
                await ((Task)complaint).WaitAsync(LastWords, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                var words = complaint.IsCompletedSuccessfully ? await complaint : "";
                throw new AcmeException($"{what} ended with exit code {process.ExitCode}{(words.Length == 0 ? "" : $": {words}")}");
            }
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            stop.ThrowIfCancellationRequested();
            throw new AcmeException($"{what} took more than {options.DnsTimeout.TotalSeconds:0.###} s (Acme:DnsTimeout) and was ended");
        }
        finally
        {
            await end.CancelAsync();
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Process Start(string verb, AcmeChallenge challenge)
    {
        var value = Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(challenge.Answer)));
        try
        {
            return Process.Start(new ProcessStartInfo(options.DnsCommand, [verb, RecordOf(challenge), value])
            {
                RedirectStandardError = true,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            })!;
        }
        catch (Win32Exception exception)
        {
            throw new AcmeException($"Acme:DnsCommand cannot be started: {exception.Message}");
        }
    }
}
