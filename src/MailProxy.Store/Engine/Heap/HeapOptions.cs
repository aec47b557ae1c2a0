using System.ComponentModel.DataAnnotations;

namespace MailProxy.Store.Engine.Heap;

/// <summary>Settings of the engine <c>heap</c>.</summary>
public sealed class HeapOptions
{
    /// <summary>Time of day (local time) at which the quiet hours begin. During the quiet hours, the store reclaims the disk space of deleted mail.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "23:59:59")]
    public TimeSpan QuietFrom { get; set; } = TimeSpan.FromHours(1);

    /// <summary>Time of day at which the quiet hours end. If it equals QuietFrom, all hours are quiet.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "23:59:59")]
    public TimeSpan QuietUntil { get; set; } = TimeSpan.FromHours(5);

    /// <summary>
    /// During the quiet hours, a segment (a file of the heap) is rewritten if more than this percentage of it is deleted mail. With 0, every segment that
    /// contains deleted mail is rewritten.
    /// </summary>
    /// <remarks>With the value 20, the heap takes at most 1.25 times the size of its mail. At most 4 octets are then copied to free one octet.</remarks>
    [Range(0, 90)]
    public int DeletedPercent { get; set; } = 20;

    /// <summary>The size in octets at which a segment is full, and a new one is started.</summary>
    internal long SegmentOctets { get; set; } = 64L << 20;

    internal bool IsQuiet(TimeSpan timeOfDay) =>
        QuietFrom < QuietUntil ? timeOfDay >= QuietFrom && timeOfDay < QuietUntil : timeOfDay >= QuietFrom || timeOfDay < QuietUntil;
}
