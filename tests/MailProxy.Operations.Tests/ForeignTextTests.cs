using System.Text.Json;
using MailProxy.Operations.Pins;

namespace MailProxy.Operations.Tests;

public sealed class ForeignTextTests
{
    [Theory]
    [InlineData("=1+1@example.org", "'=1+1@example.org")]
    [InlineData("+a@example.org", "'+a@example.org")]
    [InlineData("a,b@example.org", "\"a,b@example.org\"")]
    [InlineData("a;=1@example.org", "\"a;'=1@example.org\"")]
    [InlineData("a@example.org", "a@example.org")]
    public void An_exported_name_is_no_formula(string user, string field) =>
        Assert.Equal($"{field},store-1", new ExportedPins([new(user, "store-1")]).ToText()!.Split('\n')[1].TrimEnd());

    [Fact]
    public void No_text_turns_a_line_around_or_ends_it_and_json_keeps_its_value()
    {
        const string Misleading = "\u202a\u202e\u2066\u2069\u200f\u2028\u001b\u009b\r\n\t";
        var (random, letters) = (new Random(53), Misleading + "aä=@,;\" \\");
        for (var round = 0; round < 2_000; round++)
        {
            var text = random.GetString(letters, random.Next(8));
            Assert.False(ControlCharacters.Escape(text).Any(Misleading.Contains), text);
            var field = CsvText.Line([text]);
            Assert.False(field.Any(Misleading.Contains) || field[(field.StartsWith('"') ? 1 : 0)..].TrimStart(' ') is ['=' or '@', ..], field);
            var json = ControlCharacters.EscapeInJson(JsonSerializer.Serialize(text, OperationJson.Line));
            Assert.False(json.Any(Misleading.Contains), json);
            Assert.Equal(text, JsonSerializer.Deserialize<string>(json));
        }
    }
}
