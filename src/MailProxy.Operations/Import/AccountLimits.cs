using System.Text.RegularExpressions;
using MailProxy.Directory.Lists;
using MailProxy.Directory.Passwords;
using MailProxy.Directory.Pipeline.Access;

namespace MailProxy.Operations.Import;

/// <summary>
/// Reads the fields by which another system closes an account, or limits it to some protocols or networks. A value that cannot be understood is an error,
/// because it may have closed the account.
/// </summary>
internal sealed partial class AccountLimits(ImportedUsers users, int line, DateTimeOffset now)
{
    private const string Subject = "(is|account|user|mailbox|mail|mailuser|login|domain|zimbraaccount|nsaccount|d|m)?";

    // Postfixadmin's default for password_expiry, which stays there while passwords do not expire.
    private static readonly DateTimeOffset NeverSet = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly HashSet<string> _closed = [];
    private bool _isDisabled;
    private bool _isExpired;
    private string? _nets;

    /// <summary>Reads a field. Returns false if the field is not about logins.</summary>
    /// <param name="value">The value, or an empty string if there is none.</param>
    public bool Take(string name, string value)
    {
        var key = CsvRow.Normal(name);
        if (Opens().IsMatch(key) || (key == "access" && value.Length > 0 && Truth(value) is not null))
        {
            // A query for active = 1 does not find NULL. In mailcow, 2 means that the user gets mail but cannot log in.
            _isDisabled |= value == "2" || !Truth(name, value);
        }
        else if (Closes().IsMatch(key))
        {
            _isDisabled |= DateOf(value) is not null || Truth(name, value);
        }
        else if (Status().IsMatch(key) || (key == "state" && ClosedStatus().IsMatch(value)))
        {
            _isDisabled |= ClosedStatus().IsMatch(value) || !(value.Length == 0 || OpenStatus().IsMatch(value) || Truth(name, value));
        }
        else if (AccountEnds().IsMatch(key))
        {
            _isDisabled |= HasEnded(name, value, key.StartsWith("shadow", StringComparison.Ordinal));
        }
        else if (PasswordEnds().IsMatch(key))
        {
            _isExpired |= DateOf(value) != NeverSet && HasEnded(name, value, isInDays: false);
        }
        else if (Service().Match(key) is { Success: true } service
            && (service.Groups["on"].Success || service.Groups["off"].Success || Truth(value) is not null))
        {
            TakeService(service, name, value);
        }
        else
        {
            return TakeOther(key, name, value);
        }

        return true;
    }

    public void Disable() => _isDisabled = true;

    public void Expire() => _isExpired = true;

    public ImportedUser ApplyTo(ImportedUser user)
    {
        var attributes = new Dictionary<string, string>();
        if (_nets is not null)
        {
            attributes[AccessRules.Nets] = _nets;
        }

        if (_closed.Count > 0)
        {
            attributes[AccessRules.Protocols] = AccessRules.ListOf(StoredPassword.KnownProtocols.Except(_closed));
        }

        return user with { IsDisabled = user.IsDisabled || _isDisabled, IsExpired = _isExpired, Attributes = attributes };
    }

    private bool TakeOther(string key, string name, string value)
    {
        switch (key)
        {
            case "allownets" or "allowrealnets" when value.Length > 0:
                if (_nets is not null && _nets != value)
                {
                    users.Error(line, $"{name} is a second list of networks; keep one");
                }

                if (!AccessRules.AreNetworks(value))
                {
                    users.Error(line, $"the value of {name} is no list of networks like 10.0.0.0/8,192.0.2.7");
                }

                _nets = value;
                return true;
            case "protocols" when value.Length > 0:
                _closed.UnionWith(StoredPassword.KnownProtocols.Except(AccessRules.ProtocolsIn(value.Trim('{', '}'))));
                return true;
            case "lockeduntil":
                _isDisabled |= value.Length > 0 && (DateOf(value) is { } until ? until > now : Truth(name, value));
                return true;

            // Active Directory's flag ACCOUNTDISABLE.
            case "useraccountcontrol" when long.TryParse(value, CultureInfo.InvariantCulture, out var flags):
                _isDisabled |= (flags & 2) != 0;
                return true;

            // In mailcow, rooms and things cannot log in, and the passwords of users from LDAP or Keycloak are not those in the table.
            case "kind" when value is "location" or "thing" or "group":
            case "authsource" when value is "ldap" or "keycloak" or "generic-oidc":
                _isDisabled = true;
                return true;
            case "attributes" when value.StartsWith('{'):
                TakeJson(name, value);
                return true;
            default:
                if (Doubtful().Match(key) is { Success: true } word && Truth(value) == word.Groups["off"].Success && value.Length > 0)
                {
                    users.Note(line, $"{name} is {(word.Groups["off"].Success ? "yes" : "no")}: the import does not know this field, and it does not limit the login");
                }

                return false;
        }
    }

    private void TakeService(Match service, string name, string value)
    {
        var isOff = service.Groups["off"].Success;
        if (Truth(name, value) == isOff && (value.Length > 0 || service.Groups["on"].Success))
        {
            // The protocol http also reads mail, so it is closed together with IMAP.
            _closed.UnionWith(service.Groups["name"].Value switch
            {
                "imap" => ["imap", "http"],
                "pop" or "pop3" => ["pop3"],
                "smtp" or "submission" => ["submission"],
                "sieve" or "managesieve" => ["sieve"],
                _ => (string[])["http"],
            });
        }
    }

    // mailcow keeps imap_access and the like in a JSON object.
    private void TakeJson(string name, string value)
    {
        try
        {
            using var json = JsonDocument.Parse(value);
            foreach (var member in json.RootElement.EnumerateObject())
            {
                if (NoValue.Strip(member.Value.ToString()) is { Length: > 0 } text && !Take(member.Name, text))
                {
                    users.Ignore($"{name}.{member.Name}");
                }
            }
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            users.Error(line, $"the column {name} is not valid JSON, and may limit the login; with mysql -B, add --raw");
        }
    }

    private bool HasEnded(string name, string value, bool isInDays)
    {
        // Numbers are days since 1970 in shadow(5), and seconds elsewhere. Both use -1 for "never".
        var isNumber = long.TryParse(value, CultureInfo.InvariantCulture, out var number) && number < (isInDays ? 2_900_000 : 250_000_000_000);
        var end = isNumber && (isInDays ? number >= 0 : number >= 100_000_000)
            ? DateTimeOffset.UnixEpoch.AddSeconds(isInDays ? number * 86_400 : number) : DateOf(value);
        if (end > now && end.Value.Year < 9_000)
        {
            users.Note(line, $"{name} is in the future: nothing ends by itself here, so disable the user then");
        }

        return end is not null ? end <= now : !(isNumber && number < 0) && !value.Equals("never", StringComparison.OrdinalIgnoreCase) && Truth(name, value);
    }

    private bool Truth(string name, string value)
    {
        if (Truth(value) is { } truth)
        {
            return truth;
        }

        users.Error(line, $"the value in the column {name} is neither yes nor no, nor a date like 2026-03-01. Correct it, or remove the column");
        return false;
    }

    // MySQL writes a missing date with zeros, and a BIT column as an octet.
    private static bool? Truth(string text) => text.ToLowerInvariant() switch
    {
        "" or "no" or "false" or "0" or "n" or "f" or "off" or "0000-00-00" or "0000-00-00 00:00:00" or @"\0" or "\0" => false,
        "yes" or "true" or "1" or "y" or "t" or "on" or "x" or "\u0001" => true,
        _ => null,
    };

    // Only dates that begin with the year are read. In other dates, day and month cannot be told apart.
    private static DateTimeOffset? DateOf(string text) => text is [_, _, _, _, '-', ..]
        && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var date) ? date : null;

    [GeneratedRegex($"^({Subject}(active|activated|enabled?)|(can|may|allow|enable)login|loginallowed)$")]
    private static partial Regex Opens();

    [GeneratedRegex($"^({Subject}(disabled?|inactive|deactivated|lock|locked|lockedout|suspended|blocked|banned|closed|deleted|deny|denied)(at|on|login)?"
        + "|nologin|noauthenticate|fail)$")]
    private static partial Regex Closes();

    [GeneratedRegex($"^{Subject}status$")]
    private static partial Regex Status();

    [GeneratedRegex("^(active|enabled|open|ok|normal)$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex OpenStatus();

    [GeneratedRegex(
        "^(disabled|inactive|deactivated|locked|lockout|suspended|blocked|banned|closed|deleted|expired|pending|maintenance|archived)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ClosedStatus();

    [GeneratedRegex($"^(({Subject}|shadow)(expired?|expires|expiry|expiration)(at|on|date)?|validuntil)$")]
    private static partial Regex AccountEnds();

    [GeneratedRegex("^((password|passwd|pwd?)(expired?|expires|expiry|expiration)(at|on|date)?|forcepwupdate|mustchangepassword)$")]
    private static partial Regex PasswordEnds();

    [GeneratedRegex("^((?<on>enable|allow)|(?<off>disable|deny|no))?(?<name>imap|pop3?|smtp|submission|managesieve|sieve|sogo|webmail)(s|secured|tls)?"
        + "((?<on>access|active|enabled?|allowed)|(?<off>disabled?))?$")]
    private static partial Regex Service();

    [GeneratedRegex("(?<off>disabl|inactiv|lock|suspend|expir|deny|denied)|activ|enabl")]
    private static partial Regex Doubtful();
}
