namespace MailProxy.Directory.Providers.File;

/// <summary>Reads one entry of the users' file, such as a user, value by value. A value of the wrong type is reported as an error with its line.</summary>
internal ref struct JsonEntry
{
    private readonly JsonFile _file;
    private readonly ReadOnlyMemory<byte> _json;

    // The path to the current value, with one number for each level of nesting. For a value in an object, the number is the offset of the value's name in
    // _json. For a value in an array, the number is the complement (~) of the value's index, which is negative. The number is 0 until the first value of its
    // level has been read.
    private readonly int[] _path;

    private Utf8JsonReader _reader;
    private int _line;
    private int _counted;

    public JsonEntry(JsonFile file, ReadOnlyMemory<byte> json)
    {
        (_file, _json, _path, _line) = (file, json, file.Path, file.Line);
        _reader = new Utf8JsonReader(json.Span, JsonFile.Options);
        Read();
    }

    public readonly JsonTokenType Kind => _reader.TokenType;

    /// <summary>The entry's property name in the enclosing object, or null if the entry is in an array.</summary>
    public readonly string? Name => _file.EntryName;

    /// <summary>The index of the current value in its array, from 0.</summary>
    public readonly int Index => ~_path[_reader.CurrentDepth];

    /// <summary>
    /// The current value in UTF-8. Strings have no quotes and no escapes. Values other than strings are as the file writes them. The memory is valid only until
    /// the next entry is read.
    /// </summary>
    public readonly ReadOnlyMemory<byte> Text => _reader.ValueIsEscaped
        ? Encoding.UTF8.GetBytes(_reader.GetString()!)
        : _json.Slice((int)_reader.TokenStartIndex + (Kind == JsonTokenType.String ? 1 : 0), _reader.ValueSpan.Length);

    public readonly override string ToString() => Encoding.UTF8.GetString(Text.Span);

    public int Line()
    {
        // The count of line ends continues where the previous call stopped. Counting from the start of the entry would be slow if the entry has a long list.
        var at = (int)_reader.TokenStartIndex;
        _line += _json.Span[_counted..at].Count((byte)'\n');
        _counted = at;
        return _line;
    }

    /// <summary>Reads the name of the object's next member, and goes to its value. Returns false at the end of the object.</summary>
    public bool ReadMember(out string name)
    {
        name = "";
        if (!Read())
        {
            return false;
        }

        name = _reader.GetString()!;
        return Read();
    }

    /// <summary>
    /// Goes to the value of the object's next member. Members with the value null are skipped. A member that is not known or appears twice is an error.
    /// </summary>
    /// <param name="members">The members that are allowed in the object. Each member that is found is marked in this list.</param>
    /// <returns>The member's name, or null at the end of the object.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public string? ReadMember(ref MemberNames members)
    {
        while (Read())
        {
            var name = members.Find(ref _reader);
            Read();
            if (name is null)
            {
                Fail($"is not known here; known are {members}");
            }
            else if (Kind != JsonTokenType.Null)
            {
                if (members.Add(name))
                {
                    return name;
                }

                Fail("is here twice; keep one");
            }

            Skip();
        }

        return null;
    }

    public bool ReadElement() => Read();

    /// <summary>Reads the next string of an array. Returns false at the end of the array. A value that is not a string is an error, and is skipped.</summary>
    public bool ReadString()
    {
        while (Read())
        {
            if (IsString())
            {
                return true;
            }
        }

        return false;
    }

    public bool IsString() => Is(JsonTokenType.String, "a string");

    public bool IsArray(string expected = "an array") => Is(JsonTokenType.StartArray, expected);

    public bool IsObject() => Is(JsonTokenType.StartObject, "an object");

    public bool IsObject(MemberNames members) => Kind == JsonTokenType.StartObject || Is(JsonTokenType.StartObject, $"an object with {members}");

    public bool IsTrue() => Kind == JsonTokenType.True || (Kind != JsonTokenType.False && Is(JsonTokenType.True, "true or false"));

    public void Skip() => _reader.Skip();

    /// <summary>
    /// Adds an error about the current value. If the reader has just passed the end of an array or object, the error is about that whole array or object.
    /// </summary>
    /// <param name="line">The line for the error, or 0 for the line of the current value.</param>
    public void Fail(string message, int line = 0) => Add(Error(message, line));

    public readonly void Add(FileError error) => _file.Errors.Add(error);

    /// <summary>Returns the same error as <see cref="Fail"/>, but does not add it.</summary>
    public FileError Error(string message, int line = 0)
    {
        var pointer = new StringBuilder($"/{JsonFile.Escape(_file.Member)}/")
            .Append(Name is { } entry ? JsonFile.Escape(entry) : _file.EntryIndex.ToString(CultureInfo.InvariantCulture));
        for (var depth = 1; depth <= _reader.CurrentDepth; depth++)
        {
            pointer.Append('/').Append(_path[depth] > 0 ? NameAt(_path[depth]) : (~_path[depth]).ToString(CultureInfo.InvariantCulture));
        }

        return new FileError(line > 0 ? line : Line(), pointer.ToString(), message);
    }

    private readonly string NameAt(int octet)
    {
        var reader = new Utf8JsonReader(_json.Span[octet..], isFinalBlock: false, default);
        reader.Read();
        return JsonFile.Escape(reader.GetString()!);
    }

    private bool Is(JsonTokenType kind, string expected)
    {
        if (Kind == kind)
        {
            return true;
        }

        Fail($"must be {expected}");
        Skip();
        return false;
    }

    // Reads the next name or value. Returns false at the end of the array or object.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool Read()
    {
        if (!_reader.Read() || Kind is JsonTokenType.EndArray or JsonTokenType.EndObject)
        {
            return false;
        }

        var depth = _reader.CurrentDepth;
        if (Kind == JsonTokenType.PropertyName)
        {
            _path[depth] = (int)_reader.TokenStartIndex;
            return true;
        }

        if (_path[depth] <= 0)
        {
            _path[depth]--;
        }

        if (Kind == JsonTokenType.StartArray)
        {
            _path[depth + 1] = 0;
        }

        return true;
    }
}
