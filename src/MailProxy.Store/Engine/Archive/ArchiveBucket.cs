using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using MailProxy.Store.Engine.Maildir;

namespace MailProxy.Store.Engine.Archive;

/// <summary>The archive's bucket at a service that speaks S3. Each method throws an IOException if the service fails.</summary>
internal sealed class ArchiveBucket : IDisposable
{
    private readonly AmazonS3Client _client;
    private readonly string _bucket;

    /// <exception cref="IOException">The credentials cannot be read.</exception>
    public ArchiveBucket(ArchiveOptions options)
    {
        if (File.ReadAllText(options.CredentialsFile).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) is not [var id, var secret])
        {
            throw new IOException($"{options.CredentialsFile} must have two lines: the id of the access key, and the secret key.");
        }

        // With explicit credentials, address and mode, the library asks no other service. Many other services than Amazon's refuse its newer checksums.
        _bucket = options.Bucket;
        _client = new(new BasicAWSCredentials(id, secret), new AmazonS3Config
        {
            DefaultConfigurationMode = DefaultConfigurationMode.Standard,
            ServiceURL = options.Url,
            AuthenticationRegion = options.Region,
            ForcePathStyle = true,
            AllowAutoRedirect = false,
            MaxErrorRetry = 1,
            Timeout = TimeSpan.FromMinutes(5),
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        });
    }

    /// <summary>Uploads a message, and returns the name of its object. A second upload of the same entry gives the same object.</summary>
    public async Task<string> PutAsync(ArchiveEntry entry, Stream content, CancellationToken stop)
    {
        // Several stores may use one bucket, and their links have the same numbers. The digest tells their messages apart.
        var digest = Convert.ToHexStringLower(await SHA256.HashDataAsync(content, stop), 0, 8);
        var name = string.Create(
            CultureInfo.InvariantCulture,
            $"{MaildirNames.OfUser(entry.User)}/{DateTimeOffset.FromUnixTimeMilliseconds(entry.Time):yyyy/MM/dd/HHmmss.fff}-{entry.Link:x}-{digest}.eml");
        content.Position = 0;
        var request =
            new PutObjectRequest { BucketName = _bucket, Key = name, InputStream = content, ContentType = "message/rfc822", UseChunkEncoding = false };
        await CallAsync(() => _client.PutObjectAsync(request, stop), stop);
        return name;
    }

    public Task DeleteAsync(string name, CancellationToken stop) => CallAsync(() => _client.DeleteObjectAsync(_bucket, name, stop), stop);

    public Task<Stream> GetAsync(string name, CancellationToken stop) => CallAsync<Stream>(
        async () =>
        {
            using var answer = await _client.GetObjectAsync(_bucket, name, stop);
            var content = new MemoryStream();
            await answer.ResponseStream.CopyToAsync(content, stop);
            content.Position = 0;
            return content;
        },
        stop);

    public void Dispose() => _client.Dispose();

    private async Task<T> CallAsync<T>(Func<Task<T>> call, CancellationToken stop)
    {
        try
        {
            return await call();
        }
        catch (Exception error) when (error is AmazonServiceException or AmazonClientException or HttpRequestException or TimeoutException
            || (error is OperationCanceledException && !stop.IsCancellationRequested))
        {
            throw new IOException($"The bucket {_bucket}: {error.Message}", error);
        }
    }
}
