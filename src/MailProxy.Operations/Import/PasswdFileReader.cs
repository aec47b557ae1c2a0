using System.Text.RegularExpressions;
using MailProxy.Directory.Lists;
using MailProxy.Directory.Providers.File;

namespace MailProxy.Operations.Import;

// line  = user ":" [ "{" scheme "}" ] password [ ":" uid ":" gid ":" gecos ":" home ":" shell ":" extra *( " " extra ) ]
// extra = key [ "=" value ]

/// <summary>
/// Reads Dovecot's passwd-file, and other files whose lines begin with a user and a password, such as /etc/shadow. A password without a scheme is a crypt(3)
/// hash, as in Dovecot. The field <c>host=</c> names the user's store.
/// </summary>
public static partial class PasswdFileReader
{
    private const int Uid = 2;
    private const int Gid = 3;
    private const int Home = 5;
    private const int ExtraFields = 7;
    private const string UsualScheme = "CRYPT";

    // Dovecot's fields for mail folders and user ids. A proxy does not need them, so the import's report does not mention them.
    private static readonly string[] OfStores = ["userdb_uid", "userdb_gid", "userdb_home", "userdb_mail"];

    public static ImportedFile Read(ReadOnlySpan<byte> octets, ImportOptions options)
    {
        if (ImportText.LacksMark(octets))
        {
            return ImportedFile.WithoutMark;
        }

        var users = new ImportedUsers(options);
        var owners = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (number, line) in ImportText.Lines(octets))
        {
            var fields = line.Split(':', ExtraFields + 1);
            if (fields.Length == 1 || fields[0].Contains('|', StringComparison.Ordinal))
            {
                users.Error(number, "is not a line of a passwd-file: user:password:...");
            }
            else if (users.Begin(number, fields[0].Trim()) is { } user)
            {
                // docker-mailserver repeats a user's line for each alias. The home shows whose mailbox it is.
                var account = line[fields[0].Length..];
                if (fields.Length > Home && fields[Home].Split('/').Any(folder => folder == user.Name || folder == user.Name.Split('@')[0]))
                {
                    owners.TryAdd(account, user.Name);
                }
                else if (owners.TryGetValue(account, out var owner) && users.TryAddAlias(owner, user))
                {
                    continue;
                }

                var limits = users.NewLimits(number);
                var extra = !TakeSystemFields(line.TrimEnd().Split(':'), limits, options.Time) && fields.Length > ExtraFields ? Extra(fields[ExtraFields]) : [];

                var domain = user.Name[(user.Name.LastIndexOf('@') + 1)..];
                if (extra.Any(field => field.Key is "user" or "userdb_user" && AddressName.Parse(field.Value, domain)?.ToString() != user.Name))
                {
                    users.Error(number, "opens the mailbox of another user (user=). Remove the line, and make the name an alias of that user");
                    continue;
                }

                // Dovecot looks only at the presence of nologin, whatever its value is.
                var proxy = ProxyFields.Read(extra.Where(field => field.Key == "nologin" || field.Value.Length == 0 || !NoValue.Is(field.Value)), user.Name);
                if (users.WithPassword(user, fields[1], UsualScheme, proxy.HasNoPassword || proxy.Host is not null) is not { } known)
                {
                    continue;
                }

                if (known.HasClearPassword && !HasUidInPlace(fields))
                {
                    users.Error(number, "the field after the password is no uid. Correct it, or write a password with a colon as {PLAIN.B64} and its base64");
                    continue;
                }

                // A blank in the password for the server makes fields of its rest.
                var afterPass = extra.SkipWhile(field => field.Key != "pass").Select(field => field.Key).ToList();
                foreach (var (key, value) in extra.Where(field => !ProxyFields.IsKnown(field.Key) && !OfStores.Contains(field.Key)))
                {
                    // A field without a value is a switch. Dovecot lets nobody in if the list of networks has none.
                    if (key is "allow_nets" or "allow_real_nets" && NoValue.Is(value))
                    {
                        limits.Disable();
                    }
                    else if (!limits.Take(key, value.Length == 0 ? "yes" : NoValue.Strip(value)))
                    {
                        users.Ignore(afterPass.Contains(key) && !key.StartsWith("userdb_", StringComparison.Ordinal) ? "text after pass=" : key);
                    }
                }

                users.Add(limits.ApplyTo(users.WithProxy(known, proxy)));
            }
        }

        return users.ToFile();
    }

    // A colon ends the password, and its rest becomes the uid. If the file is also the userdb, Dovecot then refuses the user ("invalid UID").
    // The accounts of Dovecot's machine are not known here, so a name counts as a uid only if the gid is a name too, or the home is in its place.
    private static bool HasUidInPlace(string[] fields)
    {
        string Field(int index) => NoValue.Strip(fields.ElementAtOrDefault(index) ?? "");
        if (Field(Uid).Length == 0 || long.TryParse(Field(Uid), CultureInfo.InvariantCulture, out _))
        {
            return true;
        }

        return AccountName().IsMatch(Field(Uid)) && (AccountName().IsMatch(Field(Gid)) || Field(Home).StartsWith('/'));
    }

    [GeneratedRegex("^[A-Za-z_][A-Za-z0-9_.-]*$")]
    private static partial Regex AccountName();

    // Reads when an account or its password ends. Returns false if the line is in neither of these formats:
    //   shadow(5), in days:              user:password:changed:min:max:warn:inactive:expire:reserved
    //   BSD's master.passwd, in seconds: user:password:uid:gid:class:change:expire:gecos:home:shell
    private static bool TakeSystemFields(string[] fields, AccountLimits limits, TimeProvider time)
    {
        var numbers = Array.ConvertAll(fields, field => long.TryParse(field, CultureInfo.InvariantCulture, out var number) ? number : (long?)null);
        if (fields.Length == 9 && Enumerable.Range(2, 7).All(index => numbers[index] is not null || NoValue.Is(fields[index])))
        {
            if (numbers[2] == 0 || (numbers[2] > 0 && numbers[4] >= 0 && numbers[2] + numbers[4] < time.GetUtcNow().ToUnixTimeSeconds() / 86_400))
            {
                limits.Expire();
            }

            return limits.Take("shadow expire", NoValue.Strip(fields[7]));
        }

        return fields.Length == 10 && numbers[5] is not null && numbers[6] is not null
            && limits.Take("password expiry", fields[5]) && limits.Take("expire", fields[6]);
    }

    private static KeyValuePair<string, string>[] Extra(string text) =>
        [.. text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(field => field.Split('=', 2) is [var key, var value] ? KeyValuePair.Create(key, value) : KeyValuePair.Create(field, ""))];
}
