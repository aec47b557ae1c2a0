using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace MailProxy.Runtime;

/// <summary>The forms of JSON in which answers are written.</summary>
public static class OperationJson
{
    public static JsonSerializerOptions Indented { get; } = new()
    {
        WriteIndented = true,
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),

        // The relaxed encoder keeps user names readable, and is unsafe only in web pages.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>One line for each object, for commands that print several objects.</summary>
    public static JsonSerializerOptions Line { get; } = new(Indented) { WriteIndented = false };

    /// <summary>The same without the fields that are null, for moves.</summary>
    public static JsonSerializerOptions SparseLine { get; } = new(Line) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    /// <summary>For routes, whose enumerations begin with a capital letter.</summary>
    public static JsonSerializerOptions Routes { get; } = new()
    {
        WriteIndented = true,
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Converters = { new JsonStringEnumConverter() },
        TypeInfoResolver = Indented.TypeInfoResolver,
        Encoder = Indented.Encoder,
    };
}
