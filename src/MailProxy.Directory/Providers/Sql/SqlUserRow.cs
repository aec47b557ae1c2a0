using System.Collections;
using System.Text.Unicode;

namespace MailProxy.Directory.Providers.Sql;

/// <summary>
/// Reads the values of a row by the names of their columns. If a value is not valid, the methods throw a <see cref="SqlRowException"/>, which
/// <see cref="SqlAnswers"/> catches.
/// </summary>
internal readonly struct SqlUserRow(SqlRows rows, object?[] values)
{
    private static readonly char[] Separators = [',', ';', ' ', '\t', '\r', '\n'];

    // The columns that have a meaning for a login. All other columns become attributes of the user.
    private static readonly FrozenSet<string> Known =
        FrozenSet.Create(
            StringComparer.Ordinal, "name", "password", "verdict", "home", "disabled", "expired", "may_act_as", "label", "is_user",
            "senders", "may_send_as");

    public DirectoryUser User() => User(Text("name") ?? throw new SqlRowException("column name is NULL"));

    /// <summary>Returns the addresses in the row. One column may contain a list of addresses, as in Postfix's tables.</summary>
    public IEnumerable<SqlMember> Members()
    {
        var names = (Text("name") ?? throw new SqlRowException("column name is NULL")).Split(Separators, StringSplitOptions.RemoveEmptyEntries);
        var isUser = Flag("is_user");
        if (names.Length == 0 && isUser == false)
        {
            return [SqlMember.None];
        }

        var (row, senders, maySendAs) = (this, Words("senders"), Flag("may_send_as") ?? true);
        return [.. names.Select(name => new SqlMember(
            name, NameOf(name) ?? throw new SqlRowException("column name has something that is not of the form user@domain"),
            names.Length == 1 && !name.StartsWith('@') ? row.User(name) : null, isUser) { Senders = senders, MaySendAs = maySendAs })];
    }

    /// <summary>Returns the value of a column as text, or null if the value is NULL or the column is missing.</summary>
    public string? Text(string column) => Value(column) is { } value ? Write(value) : null;

    /// <summary>Returns the stored password, or null if the row has none. Throws an exception if the stored password is not text.</summary>
    public string? Password() => Value("password") switch
    {
        null => null,
        string text => text,
        var other => throw new SqlRowException($"column password is of type {other.GetType().Name}; it has to be text"),
    };

    /// <summary>
    /// Returns the value of a column as true or false. Returns null if the value is NULL or the column is missing. All usual words and numbers for yes and no
    /// are accepted.
    /// </summary>
    public bool? Flag(string column) => Value(column) switch
    {
        null => null,
        var value => Truth(value) ?? throw new SqlRowException(
            value is string ? $"column {column} is neither true nor false" : $"column {column} is of type {value.GetType().Name}; it has to be boolean"),
    };

    /// <summary>Returns null if the value is neither a Boolean, a number, nor a word for yes or no.</summary>
    public static bool? Truth(object value) => value switch
    {
        bool flag => flag,
        BitArray bits => bits.HasAnySet(),
        sbyte or byte or short or ushort or int or uint or long or ulong or float or double or decimal =>
            Convert.ToDouble(value, CultureInfo.InvariantCulture) != 0,
        string or char => Write(value).Trim().ToUpperInvariant() switch
        {
            "TRUE" or "T" or "YES" or "Y" or "ON" or "1" => true,
            "FALSE" or "F" or "NO" or "N" or "OFF" or "0" or "" => false,
            _ => null,
        },
        _ => null,
    };

    /// <summary>Returns the elements of an array or the words of a text. Returns null if the value is NULL or the column is missing.</summary>
    public IReadOnlyList<string>? Words(string column) => Value(column) switch
    {
        null => null,
        string text => Unwrapped(text).Split(Separators, StringSplitOptions.RemoveEmptyEntries),
        IEnumerable list and not byte[] => [.. list.Cast<object?>().Where(one => one is not null).Select(one => Write(one!).Trim())],
        var other => throw new SqlRowException($"column {column} is of type {other.GetType().Name}; it has to be text or an array of text"),
    };

    // An array comes as text from a JSON column, ["a", "b"], or if PostgreSQL has cast it, {a,b}. This returns the elements with commas between them. No
    // element has a quotation mark or a backslash, but PHP writes "/" as "\/". Any other text, such as a JSON object, is returned as it is.
    private static string Unwrapped(string text) =>
        text.Trim() is (['[', .., ']'] or ['{', not '"', .., '}'] or ['"', .., '"']) and { Length: > 2 } list
            ? list[1..^1].Replace("\"", "", StringComparison.Ordinal).Replace("\\/", "/", StringComparison.Ordinal)
            : text;

    // Text comes as octets from columns such as VARBINARY, bytea and BLOB.
    private static object? Decoded(object? value) => value is byte[] octets && Utf8.IsValid(octets) ? Encoding.UTF8.GetString(octets) : value;

    // The name is returned as the database writes it, because the stores know the user by this name.
    private DirectoryUser User(string name) => AddressName.Parse(name, null) is null
        ? throw new SqlRowException("column name is not a name of the form user@domain")
        : new DirectoryUser(LowerCase.Of(name), Text("home") is { Length: > 0 } home ? home : null, Attributes());

    // Reads the target of an alias. A target such as "@example.org" stands for a whole domain, and has no part before the at sign.
    private static AddressName? NameOf(string text) =>
        !text.StartsWith('@') ? AddressName.Parse(text, null) : AddressName.ParseDomain(text[1..]) is { } domain ? new AddressName("", domain) : null;

    private static string Write(object value) => value switch
    {
        string text => text,
        bool flag => flag ? "true" : "false",
        DateTime time => time.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", CultureInfo.InvariantCulture),
        IPNetwork network => network.ToString(),
        byte[] octets => Convert.ToHexStringLower(octets),
        IEnumerable list => string.Join(',', list.Cast<object?>().Where(one => one is not null).Select(one => Write(one!))),
        IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
        _ => value.ToString() ?? "",
    };

    private object? Value(string column)
    {
        for (var index = 0; index < rows.Columns.Count; index++)
        {
            if (rows.Columns[index] == column)
            {
                return Decoded(values[index]);
            }
        }

        return null;
    }

    private FrozenDictionary<string, string> Attributes()
    {
        Dictionary<string, string>? attributes = null;
        for (var index = 0; index < rows.Columns.Count; index++)
        {
            if (!Known.Contains(rows.Columns[index]) && values[index] is { } value)
            {
                var name = rows.Columns[index];
                var isRule = AccessRules.Is(name, AccessRules.Nets) || AccessRules.Is(name, AccessRules.Protocols);
                (attributes ??= [])[name] = isRule ? Unwrapped(Write(Decoded(value)!)) : Write(value);
            }
        }

        return attributes?.ToFrozenDictionary() ?? FrozenDictionary<string, string>.Empty;
    }
}

internal sealed class SqlRowException(string message) : Exception(message);
