using System.Globalization;
using System.Text;
using System.Text.Json;

namespace MailProxy.Nodes.Configuration.Reading;

/// <summary>Reads a configuration file: JSON that may have comments and trailing commas. Remembers the line of each value, for error messages.</summary>
public sealed class ConfigFile
{
    private static readonly JsonReaderOptions Lenient = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    private readonly Dictionary<string, string?> _values = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, int> _lines = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _unset = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<string> _errors = [];
    private readonly ConfigText _text;

    private ConfigFile(ConfigText text, string folder)
    {
        (_text, Folder) = (text, folder);
        var json = new Utf8JsonReader(text.Octets, Lenient);
        json.Read();
        if (json.TokenType != JsonTokenType.StartObject)
        {
            _errors.Add("this is not a configuration: it must begin with {.");
            return;
        }

        ReadObject(ref json, "");

        // This call throws an exception if anything follows the JSON object.
        json.Read();
    }

    /// <summary>
    /// The values by path, such as <c>Listeners:0:Port</c>. Settings that are <c>null</c> are left out, because people and template tools write null for "not
    /// set".
    /// </summary>
    public IReadOnlyDictionary<string, string?> Values => _values;

    /// <summary>The folder of the file.</summary>
    public string Folder { get; }

    /// <summary>An error for each setting that occurs twice in the file.</summary>
    public IReadOnlyList<string> Errors => _errors;

    /// <exception cref="InvalidConfigurationException">The file cannot be read, or is not JSON.</exception>
    public static ConfigFile Read(string path)
    {
        var text = ConfigText.Read(path);
        try
        {
            return new ConfigFile(text, Path.GetDirectoryName(Path.GetFullPath(path))!);
        }
        catch (JsonException exception)
        {
            throw new InvalidConfigurationException(path, [text.Explain(exception)]);
        }
        catch (InvalidOperationException)
        {
            // Utf8JsonReader.GetString throws this exception for half of a surrogate pair, such as \uD800.
            throw new InvalidConfigurationException(path, ["this is not JSON: a string contains half of a surrogate pair (\\uD800 to \\uDFFF)."]);
        }
    }

    /// <summary>Returns true if the file has this section or setting, with a value that is not <c>null</c>.</summary>
    public bool Has(string path) => _lines.ContainsKey(path) && !_unset.Contains(path);

    /// <summary>Returns the line of a setting. If the setting is missing, returns the line of its section. If the section is also missing, returns 0.</summary>
    public int LineOf(string path)
    {
        while (path.Length > 0)
        {
            if (_lines.TryGetValue(path, out var line))
            {
                return line;
            }

            path = path[..Math.Max(0, path.LastIndexOf(':'))];
        }

        return 0;
    }

    private void ReadObject(ref Utf8JsonReader json, string path)
    {
        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            var member = path.Length == 0 ? json.GetString()! : $"{path}:{json.GetString()}";
            var line = _text.LineAt(json.TokenStartIndex);
            json.Read();
            if (_lines.TryGetValue(member, out var first))
            {
                _errors.Add($"{member}: is set twice, in lines {first} and {line}; keep one.");
                json.Skip();
                continue;
            }

            _lines[member] = line;
            ReadValue(ref json, member);
        }
    }

    private void ReadValue(ref Utf8JsonReader json, string path)
    {
        switch (json.TokenType)
        {
            case JsonTokenType.StartObject:
                var before = _values.Count;
                ReadObject(ref json, path);
                if (_values.Count > before)
                {
                    _values.Remove(path);
                }

                break;
            case JsonTokenType.StartArray:
                ReadArray(ref json, path);
                break;
            case JsonTokenType.Null:
                _unset.Add(path);
                break;
            case JsonTokenType.String:
                _values[path] = json.GetString();
                break;
            default:
                _values[path] = Encoding.ASCII.GetString(json.ValueSpan);
                break;
        }
    }

    private void ReadArray(ref Utf8JsonReader json, string path)
    {
        // In .NET's configuration, an empty string marks a list that exists, even if it has no entries.
        _values[path] = "";
        var index = 0;
        while (json.Read() && json.TokenType != JsonTokenType.EndArray)
        {
            if (json.TokenType == JsonTokenType.Null)
            {
                continue;
            }

            var element = string.Create(CultureInfo.InvariantCulture, $"{path}:{index++}");
            _lines[element] = _text.LineAt(json.TokenStartIndex);
            _values[element] = "";
            ReadValue(ref json, element);
            _values.Remove(path);
        }
    }
}
