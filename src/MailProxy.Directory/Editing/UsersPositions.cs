namespace MailProxy.Directory.Editing;

/// <summary>Finds the positions in a users' file at which a command can change or add values. The file must have no errors.</summary>
internal sealed class UsersPositions
{
    private readonly List<(string Name, UserPosition Place)> _users = [];

    private UsersPositions()
    {
    }

    public JsonPosition Root { get; private set; }

    public JsonPosition? Domains { get; private set; }

    public JsonPosition? Users { get; private set; }

    public List<string> DomainNames { get; } = [];

    public IReadOnlyList<(string Name, UserPosition Place)> All => _users;

    /// <param name="octets">The file without its byte order mark. Positions are counted from the first octet after the byte order mark.</param>
    public static UsersPositions Find(ReadOnlySpan<byte> octets)
    {
        var places = new UsersPositions();
        var reader = new Utf8JsonReader(octets, JsonFile.Options);
        reader.Read();
        var root = new PositionBuilder(ref reader);
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            root.Begin(ref reader);
            var name = reader.GetString();
            reader.Read();
            if (name == "domains" && reader.TokenType == JsonTokenType.StartArray)
            {
                places.Domains = places.ReadDomains(ref reader);
            }
            else if (name == "users" && reader.TokenType == JsonTokenType.StartArray)
            {
                places.Users = places.ReadUsers(ref reader);
            }
            else
            {
                reader.Skip();
            }

            root.End(ref reader);
        }

        places.Root = root.Close(ref reader);
        return places;
    }

    private JsonPosition ReadDomains(ref Utf8JsonReader reader)
    {
        var array = new PositionBuilder(ref reader);
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            array.Begin(ref reader);
            DomainNames.Add(reader.GetString() ?? "");
            array.End(ref reader);
        }

        return array.Close(ref reader);
    }

    private JsonPosition ReadUsers(ref Utf8JsonReader reader)
    {
        var array = new PositionBuilder(ref reader);
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            array.Begin(ref reader);
            ReadUser(ref reader);
            array.End(ref reader);
        }

        return array.Close(ref reader);
    }

    private void ReadUser(ref Utf8JsonReader reader)
    {
        var (name, home) = ("", (string?)null);
        Range? passwordAt = null, homeAt = null, expiredAt = null, disabledAt = null;
        var (isDisabled, isExpired, isLocked) = (false, false, false);
        AttributesPosition? attributes = null;
        var user = new PositionBuilder(ref reader);
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            user.Begin(ref reader);
            var member = reader.GetString();
            reader.Read();
            var start = (int)reader.TokenStartIndex;
            var text = reader.TokenType == JsonTokenType.String ? reader.GetString() : null;
            var isTrue = reader.TokenType == JsonTokenType.True;
            if (member == "attributes" && reader.TokenType == JsonTokenType.StartObject)
            {
                attributes = ReadAttributes(ref reader);
            }

            reader.Skip();
            var place = start..(int)reader.BytesConsumed;
            switch (member)
            {
                case "name":
                    name = text ?? "";
                    break;
                case "password":
                    (passwordAt, isLocked) = (place, text is not null && PasswordLock.IsLocked(text, mayBeClear: false, out _));
                    break;
                case "expired":
                    (expiredAt, isExpired) = (place, isTrue);
                    break;
                case "disabled":
                    (disabledAt, isDisabled) = (place, isTrue);
                    break;
                case "home":
                    (homeAt, home) = (place, text);
                    break;
            }

            user.End(ref reader);
        }

        _users.Add((name, new UserPosition(user.Close(ref reader), passwordAt, expiredAt, homeAt, home)
        {
            Disabled = disabledAt,
            IsDisabled = isDisabled,
            IsExpired = isExpired,
            IsLocked = isLocked,
            Attributes = attributes,
        }));
    }

    private static AttributesPosition ReadAttributes(ref Utf8JsonReader reader)
    {
        var attributes = new PositionBuilder(ref reader);
        List<(string, Range, string)> values = [];
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            attributes.Begin(ref reader);
            var name = reader.GetString()!;
            reader.Read();
            var (start, text) = ((int)reader.TokenStartIndex, reader.TokenType == JsonTokenType.String ? reader.GetString()! : "");
            reader.Skip();
            values.Add((name, start..(int)reader.BytesConsumed, text));
            attributes.End(ref reader);
        }

        return new(attributes.Close(ref reader), values);
    }

    // Records where the values of an array or object begin and end, while a reader reads them.
    private struct PositionBuilder
    {
        private readonly int _open;
        private int _start;
        private int _end;

        public PositionBuilder(ref Utf8JsonReader reader) => _open = _start = _end = (int)reader.BytesConsumed;

        public void Begin(ref Utf8JsonReader reader) => _start = (int)reader.TokenStartIndex;

        public void End(ref Utf8JsonReader reader) => _end = (int)reader.BytesConsumed;

        public readonly JsonPosition Close(ref Utf8JsonReader reader) => new(_open, _start, _end, (int)reader.TokenStartIndex);
    }
}
