using System.Globalization;

namespace MailProxy.Runtime;

/// <summary>Prints sizes and counts for people.</summary>
public static class Amount
{
    /// <summary>Returns a size such as <c>0.5 KiB</c>, <c>1.2 MiB</c> or <c>5.0 GiB</c>.</summary>
    public static string Size(long bytes) => bytes switch
    {
        < 1024 * 1024 => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1024.0:0.0} KiB"),
        < 1024L * 1024 * 1024 => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1048576.0:0.0} MiB"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1073741824.0:0.0} GiB"),
    };

    /// <summary>Returns a count with its noun, such as <c>1 user</c> or <c>2 users</c>.</summary>
    /// <param name="many">The plural, if it is not <paramref name="one"/> with an s.</param>
    /// <param name="format">The format of the number, such as <c>N0</c>.</param>
    public static string Of(long count, string one, string? many = null, string? format = null) =>
        $"{count.ToString(format, CultureInfo.InvariantCulture)} {(count == 1 ? one : many ?? one + "s")}";
}
