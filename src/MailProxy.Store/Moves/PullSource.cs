using System.Net.Http.Json;
using System.Text.Json.Serialization.Metadata;

namespace MailProxy.Store.Moves;

/// <summary>
/// Reads a user's mail from another store. <see cref="HttpClient.MaxResponseContentBufferSize"/> limits the size of each buffered answer. The content of
/// messages is not buffered. A failed request throws <see cref="PullFailedException"/>.
/// </summary>
internal sealed class PullSource(HttpClient http, Uri from, string user, string move)
{
    /// <summary>The maximum size of an answer in octets, which is enough for 100,000 mailbox names of 500 octets.</summary>
    public const int MaxAnswerOctets = 64 * 1024 * 1024;

    private readonly string _query = $"?move={Uri.EscapeDataString(move)}";
    private readonly string _base = new Uri(from, $"/moves/users/{Uri.EscapeDataString(user)}/export").AbsoluteUri;

    /// <summary>Reads the names and counters of the user's mailboxes.</summary>
    public async Task<ExportHead> HeadAsync(CancellationToken cancellationToken) =>
        await GetAsync("", "", ExportJson.Default.ExportHead, cancellationToken) ?? throw new PullFailedException($"{from} has no export of {user}.");

    /// <summary>Reads a page of a mailbox's changed messages. Returns null if the mailbox was deleted.</summary>
    public Task<ExportPage?> ChangesAsync(ulong mailbox, ulong since, uint after, CancellationToken cancellationToken) => GetAsync(
        Of(mailbox), string.Create(CultureInfo.InvariantCulture, $"&since={since}&after={after}"), ExportJson.Default.ExportPage, cancellationToken);

    /// <summary>Reads every UID of a mailbox. Returns null if the mailbox was deleted.</summary>
    public Task<ExportUids?> UidsAsync(ulong mailbox, CancellationToken cancellationToken) =>
        GetAsync(Of(mailbox) + "/uids", "", ExportJson.Default.ExportUids, cancellationToken);

    /// <summary>Reads a page of the user's recent deliveries, which help to recognize repeated messages.</summary>
    /// <param name="after">The last digest of the previous page, or an empty array for the first page.</param>
    /// <param name="since">Deliveries before this time are left out. The unit is seconds since 1970, by the other store's clock.</param>
    public async Task<ExportDeliveries> DeliveriesAsync(byte[] after, long since, CancellationToken cancellationToken) =>
        await GetAsync(
            "/taken",
            string.Create(CultureInfo.InvariantCulture, $"&after={Convert.ToHexString(after)}&since={since}"),
            ExportJson.Default.ExportDeliveries,
            cancellationToken)
        ?? throw new PullFailedException($"The source at {from} does not list its recent deliveries. Check its version and its log.");

    /// <summary>
    /// Passes a message's content to a callback as it arrives. Returns false if the message was expunged. Throws if no data arrive for the given time.
    /// </summary>
    /// <exception cref="DamagedContentException">The other store says that the message is damaged.</exception>
    public async Task<bool> ReadAsync(ulong mailbox, uint uid, Func<ReadOnlyMemory<byte>, ValueTask> take, TimeSpan stall, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(stall);
        try
        {
            var address = _base + Of(mailbox) + string.Create(CultureInfo.InvariantCulture, $"/{uid}") + _query;
            using var response = await http.GetAsync(address, HttpCompletionOption.ResponseHeadersRead, deadline.Token);
            if (response.StatusCode == HttpStatusCode.NotFound)
            {
                return false;
            }

            if (response.StatusCode == HttpStatusCode.UnprocessableEntity)
            {
                throw new DamagedContentException(await response.Content.ReadAsStringAsync(deadline.Token));
            }

            await ThrowUnlessDoneAsync(response, deadline.Token);
            await using var content = await response.Content.ReadAsStreamAsync(deadline.Token);
            var piece = new byte[16 * 1024];
            int read;
            while ((read = await content.ReadAsync(piece, deadline.Token)) > 0)
            {
                deadline.CancelAfter(stall);
                await take(piece.AsMemory(0, read));
            }

            return true;
        }
        catch (Exception exception) when (exception is not DamagedContentException && RequestFaults.IsFailedRequest(exception, cancellationToken))
        {
            throw Failed(exception);
        }
    }

    private static string Of(ulong mailbox) => string.Create(CultureInfo.InvariantCulture, $"/{mailbox}");

    private async Task<T?> GetAsync<T>(string path, string query, JsonTypeInfo<T> type, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            using var response = await http.GetAsync(_base + path + _query + query, cancellationToken);
            if (response.StatusCode == HttpStatusCode.NotFound)
            {
                return null;
            }

            await ThrowUnlessDoneAsync(response, cancellationToken);
            return await response.Content.ReadFromJsonAsync(type, cancellationToken);
        }
        catch (Exception exception) when (RequestFaults.IsFailedRequest(exception, cancellationToken))
        {
            throw Failed(exception);
        }
    }

    private PullFailedException Failed(Exception exception) => new(
        $"The source at {from} gave no valid answer: {exception.InnerException?.Message ?? exception.Message} Look at its certificate and at both stores' logs, then pull again.", exception);

    private async Task ThrowUnlessDoneAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (response.IsSuccessStatusCode)
        {
            return;
        }

        throw new PullFailedException(response.StatusCode switch
        {
            HttpStatusCode.Forbidden => $"The source at {from} does not trust this store's certificate: name it in the source's Access:TrustedStores.",
            var status => $"The source at {from} answered {(int)status}: {await response.Content.ReadAsStringAsync(cancellationToken)}",
        });
    }
}

/// <summary>Thrown if a user's mail cannot be copied from another store. The exception's message tells the operator why.</summary>
public sealed class PullFailedException : Exception
{
    public PullFailedException()
        : this("The pull failed.")
    {
    }

    public PullFailedException(string message)
        : base(message)
    {
    }

    public PullFailedException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}
