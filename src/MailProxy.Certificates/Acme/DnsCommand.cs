using System.Buffers.Text;
using System.ComponentModel;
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

    private async Task RunAsync(string verb, AcmeChallenge challenge, CancellationToken stop)
    {
        var what = $"'{options.DnsCommand} {verb} {RecordOf(challenge)}'";
        var value = Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(challenge.Answer)));
        try
        {
            var (code, errors) = await OperatorProgram.RunAsync(options.DnsCommand, [verb, RecordOf(challenge), value], options.DnsTimeout, time, stop);
            if (code is null)
            {
                throw new AcmeException($"{what} took more than {options.DnsTimeout.TotalSeconds:0.###} s (Acme:DnsTimeout) and was ended");
            }

            if (code != 0)
            {
                var complaint = errors[..Math.Min(errors.Length, LongestComplaint)];
                throw new AcmeException($"{what} ended with exit code {code}{(complaint.Length == 0 ? "" : $": {complaint}")}");
            }
        }
        catch (Win32Exception exception)
        {
            throw new AcmeException($"Acme:DnsCommand cannot be started: {exception.Message}");
        }
    }
}
