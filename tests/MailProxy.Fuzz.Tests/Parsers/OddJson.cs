using System.Text.Json;

namespace MailProxy.Fuzz.Tests.Parsers;

/// <summary>Makes JSON that is valid, but not what a reader expects. Mutations of single octets rarely keep JSON valid.</summary>
internal static class OddJson
{
    private static readonly string[] Values = ["null", "true", "-1", "1e999", "\"\"", "\"\\ud800\"", "\"a\\n\\u001b\"", "[]", "[null]", "{}"];

    public static string[] Words => [.. Values, "null,", "\\ud800", "\\u0000", "\"a\":1,", "\"a\":1,\"a\":1,", "\xEF\xBB\xBF"];

    /// <summary>Replaces each value with each odd one. The result is empty if the seed is no JSON.</summary>
    public static List<string> VariantsOf(string seed)
    {
        List<string> variants = [];
        var reader = new Utf8JsonReader(
            Encoding.Latin1.GetBytes(seed), new JsonReaderOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
        try
        {
            while (reader.Read())
            {
                if (reader.TokenType is not (JsonTokenType.PropertyName or JsonTokenType.EndArray or JsonTokenType.EndObject))
                {
                    var end = reader;
                    end.Skip();
                    var (before, after) = (seed[..(int)reader.TokenStartIndex], seed[(int)end.BytesConsumed..]);
                    variants.AddRange(Values.Select(value => before + value + after));
                }
            }

            return variants;
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
