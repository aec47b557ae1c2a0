using System.ComponentModel.DataAnnotations;

namespace MailProxy.Store.Engine.Archive;

/// <summary>Settings of the archive (docs/store-archive.md).</summary>
public sealed class ArchiveOptions
{
    /// <summary>Where new messages are archived. none: nowhere. store: beside the mail, without a second copy on the disk. s3: in the Bucket.</summary>
    public ArchiveTarget Target { get; set; }

    /// <summary>Archived messages are deleted when they are this old, e.g. 365.00:00:00 for a year. 0: never.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "36500.00:00:00")]
    public TimeSpan Keep { get; set; }

    /// <summary>If Target is s3: address of the service, e.g. https://s3.eu-central-1.amazonaws.com. http is allowed only on loopback.</summary>
    public string Url { get; set; } = "";

    /// <summary>s3: region of the bucket.</summary>
    public string Region { get; set; } = "us-east-1";

    /// <summary>If Target is s3: name of the bucket, which must exist.</summary>
    public string Bucket { get; set; } = "";

    /// <summary>If Target is s3: file with the id of the access key on its first line, and the secret key on its second line.</summary>
    public string CredentialsFile { get; set; } = "";

    internal IEnumerable<string> Validate(string path)
    {
        var errors = SettingRanges.Validate(this, path);
        if (Target != ArchiveTarget.S3 && Url.Length == 0)
        {
            return errors;
        }

        if (!Uri.TryCreate(Url, UriKind.Absolute, out var url) || !(url.Scheme == Uri.UriSchemeHttps || url is { Scheme: "http", IsLoopback: true }))
        {
            errors = errors.Append($"{path}:{nameof(Url)}: write the address of the service as https://HOST.");
        }

        return Bucket.Length > 0 && CredentialsFile.Length > 0 ? errors : errors.Append($"{path}: s3 needs {nameof(Bucket)} and {nameof(CredentialsFile)}.");
    }
}

public enum ArchiveTarget
{
    None,
    Store,
    S3,
}
