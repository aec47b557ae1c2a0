using System.Buffers;
using System.Text.Encodings.Web;

namespace MailProxy.Logging.Access;

/// <summary>
/// Writes JSON properties directly, for speed. A session's line has up to 28 properties, and <see cref="Utf8JsonWriter"/> would need three times as many CPU
/// instructions.
/// </summary>
internal static class JsonProperties
{
    // The longest number has 20 characters.
    private const int LongestNumber = 32;

    private static readonly SearchValues<char> Plain = SearchValues.Create([.. Enumerable.Range(' ', '~' - ' ' + 1).Select(code => (char)code).Except("\"\\")]);

    /// <param name="start">The text before the value, such as <c>,"user":</c>.</param>
    public static void WriteText(this IBufferWriter<byte> output, ReadOnlySpan<byte> start, ReadOnlySpan<char> value)
    {
        if (value.ContainsAnyExcept(Plain))
        {
            output.Write(start);
            output.Write("\""u8);

            // The relaxed encoder is safe here, because the lines never become part of a web page. The value goes through Encoding.UTF8 first, which replaces
            // unpaired surrogates. The JSON encoder would throw on them.
            output.Write(JsonEncodedText.Encode(Encoding.UTF8.GetBytes(value.ToString()), JavaScriptEncoder.UnsafeRelaxedJsonEscaping).EncodedUtf8Bytes);
            output.Write("\""u8);
            return;
        }

        var room = output.GetSpan(start.Length + value.Length + 2);
        start.CopyTo(room);
        room[start.Length] = (byte)'"';
        Ascii.FromUtf16(value, room[(start.Length + 1)..], out var length);
        room[start.Length + length + 1] = (byte)'"';
        output.Advance(start.Length + length + 2);
    }

    /// <summary>Writes a text property, unless its value is null or empty.</summary>
    public static void WriteIfAny(this IBufferWriter<byte> output, ReadOnlySpan<byte> start, string? value)
    {
        if (!string.IsNullOrEmpty(value))
        {
            output.WriteText(start, value);
        }
    }

    public static void WriteNumber(this IBufferWriter<byte> output, ReadOnlySpan<byte> start, long value)
    {
        var room = output.GetSpan(start.Length + LongestNumber);
        start.CopyTo(room);
        value.TryFormat(room[start.Length..], out var length, default, CultureInfo.InvariantCulture);
        output.Advance(start.Length + length);
    }

    /// <summary>Writes seconds with three decimals, such as 3.500. .NET's own formatting of decimal fractions is ten times slower.</summary>
    public static void WriteSeconds(this IBufferWriter<byte> output, ReadOnlySpan<byte> start, TimeSpan value)
    {
        var milliseconds = (value.Ticks + (TimeSpan.TicksPerMillisecond / 2)) / TimeSpan.TicksPerMillisecond;
        output.WriteNumber(start, milliseconds / 1000);
        var room = output.GetSpan(4);
        room[0] = (byte)'.';
        WriteThousandths(room[1..], (int)(milliseconds % 1000));
        output.Advance(4);
    }

    public static void WriteThousandths(Span<byte> digits, int value) =>
        (digits[2], digits[1], digits[0]) = ((byte)('0' + (value % 10)), (byte)('0' + (value / 10 % 10)), (byte)('0' + (value / 100)));
}
