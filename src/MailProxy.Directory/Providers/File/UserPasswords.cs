namespace MailProxy.Directory.Providers.File;

// "password": "{SSHA512}...",
// "passwords": [ { "label": "telephone", "password": "{SSHA512}...", "protocols"?: ["imap", "submission"], "expired"?: false } ]

/// <summary>Reads the passwords of each user in turn: the main password and application passwords.</summary>
internal sealed class UserPasswords
{
    /// <summary>The maximum number of passwords of one user, as in SQL directories. Fifty passwords can be compared within a second.</summary>
    public const int Most = 50;

    private static readonly string[] Names = ["label", "password", "protocols", "expired"];

    private readonly List<FilePassword> _applications = [];
    private readonly HashSet<string> _labels = new(StringComparer.OrdinalIgnoreCase);
    private ReadOnlyMemory<byte>? _own;
    private int _count;
    private FileError? _tooMany;

    public void Clear()
    {
        _applications.Clear();
        _labels.Clear();
        (_own, _count, _tooMany) = (null, 0, null);
    }

    public void ReadOwn(ref JsonEntry user)
    {
        _count++;
        _own = Judged(ref user);
    }

    public void ReadApplications(ref JsonEntry user)
    {
        var (line, before) = (user.Line(), _count);
        while (user.ReadElement())
        {
            _count++;
            ReadApplication(ref user);
        }

        if (_count - before >= Most)
        {
            _tooMany = user.Error($"are more than {Most} passwords of one user, including the user's own; remove those that are not used", line);
        }
    }

    /// <summary>Returns all passwords of the user. The main password comes first. If one of the passwords has an error, the list is empty.</summary>
    /// <param name="hasOwn">True if the entry has the member <c>password</c>, whether or not its value is valid.</param>
    public FilePassword[] Finish(ref JsonEntry user, int line, bool hasOwn, bool isExpired)
    {
        // A user must have a main password or application passwords.
        if (_count == 0 && !hasOwn)
        {
            user.Fail("has no \"password\"", line);
        }
        else if (_count > Most)
        {
            user.Add(_tooMany!);
        }

        return _own is { } own ? [new FilePassword(own, IsExpired: isExpired), .. _applications] : [.. _applications];
    }

    private void ReadApplication(ref JsonEntry entry)
    {
        var members = new MemberNames(Names);
        if (!entry.IsObject(members))
        {
            return;
        }

        var line = entry.Line();
        ReadOnlyMemory<byte>? stored = null;
        var label = "";
        var isExpired = false;
        string[]? protocols = null;
        while (entry.ReadMember(ref members) is { } name)
        {
            switch (name)
            {
                case "label" when entry.IsString():
                    label = ReadLabel(ref entry);
                    break;
                case "password" when entry.IsString():
                    stored = Judged(ref entry);
                    break;
                case "protocols" when entry.IsArray("an array of strings"):
                    protocols = ReadProtocols(ref entry);
                    break;
                case "expired":
                    isExpired = entry.IsTrue();
                    break;
            }
        }

        foreach (var name in new[] { "label", "password" })
        {
            if (!members.Has(name))
            {
                entry.Fail($"has no \"{name}\"", line);
            }
        }

        if (stored is { } password)
        {
            _applications.Add(new FilePassword(password, label, protocols, isExpired));
        }
    }

    private string ReadLabel(ref JsonEntry entry)
    {
        var label = entry.ToString();
        if (!StoredPassword.IsLabel(label))
        {
            entry.Fail($"is not a label: 1 to {StoredPassword.LabelLength} characters without control characters");
        }
        else if (!_labels.Add(label))
        {
            entry.Fail($"'{label}' is here twice (the case of labels does not count); the label tells which password to withdraw");
        }

        return label;
    }

    private static string[] ReadProtocols(ref JsonEntry entry)
    {
        var line = entry.Line();
        var protocols = new List<string>();
        var isEmpty = true;
        while (entry.ReadString())
        {
            isEmpty = false;
            var protocol = entry.ToString().ToLowerInvariant();
            if (StoredPassword.KnownProtocols.Contains(protocol, StringComparer.OrdinalIgnoreCase))
            {
                protocols.Add(protocol);
            }
            else
            {
                entry.Fail($"is not a protocol; known are {string.Join(", ", StoredPassword.KnownProtocols)}");
            }
        }

        if (isEmpty)
        {
            entry.Fail("names no protocol; leave it out and the password is valid for all", line);
        }

        return [.. protocols];
    }

    private static ReadOnlyMemory<byte>? Judged(ref JsonEntry entry)
    {
        // Most passwords are in clear text or have a usual hash scheme. Their format can be checked without parsing the hash, so that a large file is read
        // quickly. The hash is parsed when the user first logs in.
        var octets = entry.Text;
        var isClear = octets.Length is > 7 and < PasswordLimits.StoredCharacters && octets.Span.StartsWith("{PLAIN}"u8);
        if (isClear || DigestHash.IsUsual(octets.Span))
        {
            return octets;
        }

        // A locked password is not an error. If it were an error, the previous version of the file would stay in use, and the locked user could still log in.
        var text = entry.ToString();
        if (PasswordParser.TryParse(text, out _, out var error) || PasswordLock.IsLocked(text, mayBeClear: false, out _))
        {
            return octets;
        }

        entry.Fail(error);
        return null;
    }
}
