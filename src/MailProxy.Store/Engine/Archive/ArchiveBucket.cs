using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace MailProxy.Store.Engine.Archive;

/// <summary>
/// The archive's bucket at an S3-compatible service. Each method throws an <see cref="ArchiveRefusalException"/> if the service refuses the object, and a
/// <see cref="BucketOutageException"/> if the service fails.
/// </summary>
internal sealed class ArchiveBucket : IDisposable
{
    // The number of octets of the content's SHA-256 digest that an object's name ends with.
    private const int DigestOctets = 8;

    // Error codes of S3 with a status below 500 that would come for any object.
    private static readonly string[] OfService =
    [
        "NoSuchBucket", "InvalidBucketName", "InvalidAccessKeyId", "SignatureDoesNotMatch", "AuthorizationHeaderMalformed", "RequestTimeTooSkewed",
        "ExpiredToken", "AllAccessDisabled", "AccountProblem", "RequestTimeout", "SlowDown",
    ];

    private readonly BucketCredentials _credentials;
    private readonly AmazonS3Client _client;
    private readonly string _bucket;

    /// <exception cref="IOException">The credentials cannot be read.</exception>
    public ArchiveBucket(ArchiveOptions options, ILogger logger, TimeProvider time)
    {
        _credentials = new BucketCredentials(options.CredentialsFile, logger, time);

        // Credentials, URL and configuration mode are set explicitly, so that the AWS SDK contacts no other service to find them. Checksums are used only when
        // required, because many S3-compatible services refuse the SDK's newer checksums.
        _bucket = options.Bucket;
        _client = new(_credentials, new AmazonS3Config
        {
            DefaultConfigurationMode = DefaultConfigurationMode.Standard,

            // The SDK would send the dot at the end of an absolute name in SNI (against RFC 6066 3), which MinIO refuses.
            ServiceURL = Uri.TryCreate(options.Url, UriKind.Absolute, out var url) && url is { Scheme: "https", Host: [.., '.'] }
                ? new UriBuilder(url) { Host = url.Host[..^1] }.Uri.AbsoluteUri : options.Url,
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
        var (digest, md5) = await ReadDigestsAsync(content, entry.Size, stop);
        var name = ObjectName.Of(entry, digest);
        content.Position = 0;

        // A bucket with Object Lock refuses an upload without Content-MD5 (S3 API reference, PutObject).
        var request = new PutObjectRequest
        {
            BucketName = _bucket,
            Key = name,
            InputStream = content,
            ContentType = "message/rfc822",
            MD5Digest = md5,
            UseChunkEncoding = false,
        };
        await CallAsync(() => _client.PutObjectAsync(request, stop), stop);
        return name;
    }

    /// <summary>Deletes an object with all its versions. Retention and legal holds are never bypassed.</summary>
    public async Task DeleteAsync(string name, CancellationToken stop)
    {
        // In a bucket with versions, a request without a version deletes nothing. It only hides the object behind a delete marker.
        var versions = await ListVersionsAsync(name, stop);
        try
        {
            foreach (var version in versions?.OrderBy(one => one.IsDeleteMarker == true).ToList() ?? [])
            {
                await CallAsync(() => _client.DeleteObjectAsync(_bucket, name, version.VersionId, stop), stop);
            }

            if (versions is { Count: > 0 })
            {
                return;
            }
        }
        catch (ArchiveRefusalException) when (versions is [{ VersionId: null or "null" }])
        {
            // The bucket may have no versions at all. The access key then needs no right to delete one.
        }

        var (present, status) = await TryCallAsync(() => _client.GetObjectMetadataAsync(_bucket, name, stop), stop);
        if (versions is [] && status == HttpStatusCode.NotFound)
        {
            return;
        }

        if (present?.VersionId is { Length: > 0 } || (await CallAsync(() => _client.DeleteObjectAsync(_bucket, name, stop), stop)).DeleteMarker == "true")
        {
            throw new ArchiveRefusalException(
                $"The bucket {_bucket} keeps versions of {name}. The access key needs the rights s3:ListBucketVersions and s3:DeleteObjectVersion.");
        }
    }

    public Task<Stream> GetAsync(string name, CancellationToken stop) => CallAsync<Stream>(
        async () =>
        {
            using var answer = await _client.GetObjectAsync(_bucket, name, stop);
            var content = new MemoryStream();
            await answer.ResponseStream.CopyToAsync(content, stop);
            var digest = Convert.ToHexStringLower(SHA256.HashData(content.GetBuffer().AsSpan(0, (int)content.Length)), 0, DigestOctets);
            content.Position = 0;
            return name.EndsWith($"-{digest}.eml", StringComparison.Ordinal)
                ? content : throw new DamagedContentException($"{name} in the bucket {_bucket} is not the message that was archived.");
        },
        stop);

    /// <summary>Lists the objects whose names begin with a prefix, in pages of up to 1,000.</summary>
    public async IAsyncEnumerable<List<(string Name, long Size)>> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken stop)
    {
        var request = new ListObjectsV2Request { BucketName = _bucket, Prefix = prefix };
        do
        {
            var page = await CallAsync(() => _client.ListObjectsV2Async(request, stop), stop);
            yield return page.S3Objects?.ConvertAll(one => (one.Key, one.Size ?? 0)) ?? [];
            if (page.IsTruncated == true && string.IsNullOrEmpty(page.NextContinuationToken))
            {
                throw new ArchiveRefusalException($"The bucket {_bucket} cuts its list short, and does not say where it goes on (ListObjectsV2).");
            }

            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (request.ContinuationToken is not null);
    }

    public void Dispose()
    {
        _client.Dispose();
        _credentials.Dispose();
    }

    [SuppressMessage("Security", "CA5351", Justification = "S3 asks for MD5, as a checksum.")]
    private static async Task<(string Digest, string Md5)> ReadDigestsAsync(Stream content, long size, CancellationToken stop)
    {
        var digest = await SHA256.HashDataAsync(content, stop);
        if (content.Position != size)
        {
            throw new IOException($"It has {content.Position} bytes instead of {size}.");
        }

        content.Position = 0;
        return (Convert.ToHexStringLower(digest, 0, DigestOctets), Convert.ToBase64String(await MD5.HashDataAsync(content, stop)));
    }

    // Returns null if the service does not list versions, or not for this access key.
    private async Task<List<S3ObjectVersion>?> ListVersionsAsync(string name, CancellationToken stop)
    {
        List<S3ObjectVersion> versions = [];
        var request = new ListVersionsRequest { BucketName = _bucket, Prefix = name };
        while ((await TryCallAsync(() => _client.ListVersionsAsync(request, stop), stop)).Answer is { } page)
        {
            versions.AddRange(page.Versions?.Where(version => version.Key == name) ?? []);
            if (page.IsTruncated != true)
            {
                return versions;
            }

            (request.KeyMarker, request.VersionIdMarker) = (page.NextKeyMarker, page.NextVersionIdMarker);
        }

        return null;
    }

    private async Task<(T? Answer, HttpStatusCode? Refusal)> TryCallAsync<T>(Func<Task<T>> call, CancellationToken stop)
    {
        try
        {
            return (await CallAsync(call, stop), null);
        }
        catch (ArchiveRefusalException refusal)
        {
            return (default, (refusal.InnerException as AmazonServiceException)?.StatusCode);
        }
    }

    private async Task<T> CallAsync<T>(Func<Task<T>> call, CancellationToken stop)
    {
        try
        {
            return await call();
        }
        catch (AmazonServiceException error) when ((int)error.StatusCode is (>= 400 and < 500 and not (401 or 408 or 429)) or 501
            && !OfService.Contains(error.ErrorCode))
        {
            throw new ArchiveRefusalException($"The bucket {_bucket} answers {(int)error.StatusCode} {error.ErrorCode}: {error.Message}", error);
        }
        catch (Exception error) when (error is AmazonServiceException or AmazonClientException or HttpRequestException or TimeoutException
            or System.Net.Sockets.SocketException or System.Xml.XmlException or (IOException and not (ArchiveRefusalException or DamagedContentException))
            || (error is OperationCanceledException && !stop.IsCancellationRequested))
        {
            throw new BucketOutageException($"The bucket {_bucket}: {error.Message}", error);
        }
    }
}

/// <summary>The work on one archived message has failed, for a reason that concerns only this message.</summary>
internal sealed class ArchiveRefusalException(string message, Exception? cause = null) : IOException(message, cause);

/// <summary>The bucket's service has failed, or cannot be reached.</summary>
internal sealed class BucketOutageException(string message, Exception cause) : IOException(message, cause);

/// <summary>The access key of the archive's bucket, from a file that is followed.</summary>
/// <remarks>The constructor throws <see cref="IOException"/> if the file cannot be used.</remarks>
internal sealed class BucketCredentials(string path, ILogger logger, TimeProvider time) : AWSCredentials, IDisposable
{
    private readonly FollowedFile<ImmutableCredentials> _file = new(path, Read, logger, time);

    public override ImmutableCredentials GetCredentials() => _file.Current;

    public void Dispose() => _file.Dispose();

    private static ImmutableCredentials Read(string path) =>
        SecretFile.Text(path).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) is [var id, var secret]
            ? new ImmutableCredentials(id, secret, token: null)
            : throw new IOException($"{path} must have two lines: the id of the access key, and the secret key.");
}
