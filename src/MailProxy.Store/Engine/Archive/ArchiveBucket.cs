using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using MailProxy.Store.Engine.Maildir;

namespace MailProxy.Store.Engine.Archive;

/// <summary>The archive's bucket at an S3-compatible service. Each method throws an IOException if the service fails.</summary>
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

        // Credentials, URL and configuration mode are set explicitly, so that the AWS SDK contacts no other service to find them. Checksums are used only when
        // required, because many S3-compatible services refuse the SDK's newer checksums.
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

    /// <summary>Uploads a message, and returns the name of its object. Idempotent: uploading the same entry again writes the same object.</summary>
    public async Task<string> PutAsync(ArchiveEntry entry, Stream content, CancellationToken stop)
    {
        // Several stores may share a bucket, and a link (the number of a message's content) is unique only within one store. The object's name therefore
        // includes a digest of the content, so that names from different stores do not collide.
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
