using System.Net;
using System.Text.Json;
using MailProxy.Directory.Editing;
using MailProxy.Directory.Lists;
using MailProxy.Directory.Providers.File;
using MailProxy.Operations.Import;
using static MailProxy.Fuzz.Tests.Parsers.Properties;

namespace MailProxy.Fuzz.Tests.Parsers;

/// <summary>The users' file, and the files from which users and servers are imported.</summary>
internal static class UsersFiles
{
    private const string Domain = "example.org";

    private const string Users = """
        {
          // Comments are allowed.
          "domains": ["Example.org", "b\u00fccher.example"],
          "users": [
            {"name": "Alice@example.org", "password": "{PLAIN}secret", "home": "store-1", "aliases": ["al@example.org"],
             "attributes": {"quota": 1000, "vip": true}, "mayActAs": ["bob@example.org"]},
            {"name": "bob", "password": "{SSHA}6qOPkYbz1de1pXYA0oc8+CB4xw30kZot", "expired": true, "disabled": false},
          ],
          "aliases": {"team@example.org": ["al@example.org", "bob+a@example.org"], "all@example.org": ["team@example.org"]}
        }
        """;

    private static readonly JsonDocumentOptions Lenient = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    private delegate ImportedFile Importer(ReadOnlySpan<byte> octets, ImportOptions options);

    public static ParserTarget Target() => new(
        ["Directory.Providers.File", "Directory.Editing", "Directory.Lists", "Operations.Import", "Directory.Passwords"],
        ["Directory/Providers/File/*", "Directory/Lists/*", "Operations/Import/*"],
        [
            new("users' file", UsersFile,
                Users, """{"domains":["example.org"],"users":[{"name":"a","password":"{PLAIN}x"}],"aliases":{"@example.org":["a"]}}"""),
            new("CSV", (octets, _) => Import(CsvUsersReader.Read, octets),
                "email,password,home,aliases\r\nalice@example.org,{PLAIN}secret,store-1,\"al@example.org; ali@example.org\"\r\nbob,\"{PLAIN}se\"\"cret\",,\r\n",
                "\xEF\xBB\xBFUser;Hash;Active\nj\xC3\xB6rg;{SSHA}6qOPkYbz1de1pXYA0oc8+CB4xw30kZot;0\n"),
            new("passwd-file", (octets, _) => Import(PasswdFileReader.Read, octets),
                "# users\nalice@example.org:{PLAIN}secret:1000:1000::/home/alice::host=192.0.2.1 port=143 ssl=yes allow_nets=192.0.2.0/24\n"
                + "bob:!$1$salt$aaaaaaaaaaaaaaaaaaaaaa:19000:0:99999:7::20000:\ncarol:{PLAIN}x::::::nologin\n"),
            new("popmap", (octets, _) => Import(PopmapReader.Read, octets), "alice@example.org:mail-1.example.org:143\nbob:bob@mail-2\n"),
            new("Director", Director,
                "doveadm director add 192.0.2.1@ssd 100\ndoveadm director remove 192.0.2.9\n",
                "mail server ip tag vhosts state state changed users\n192.0.2.1 ssd 100 up - 12\n192.0.2.2 50 down 2026-01-02 03:04:05 0\n",
                "director_mail_servers = 192.0.2.1-192.0.2.3 mail-4@ssd\npassdb {\n  args = proxy=y ssl=any-cert\n  driver = static\n}\n"),
            new("list of names", NameList, "Alice@example.org\r\nbob\r\n", "name,email\n\"Doe, Joe\",joe@example.org\n", "\xFF\xFE" + "a\0\n\0b\0"),
        ])
    {
        MoreWords = [.. OddJson.Words, "/*", "*/", "//"],
    };

    private static bool UsersFile(byte[] octets, Random random)
    {
        var file = UserFile.Parse(new MemoryStream(octets), Domain);
        var cut = UserFile.Parse(new CutStream(octets, random), Domain);
        Assert.Equal(file.Errors, cut.Errors);
        Assert.Equal(UserFile.DigestOf(new MemoryStream(octets)), cut.Digest);
        Assert.Equal(file.Errors.Count == 0, file.Table is not null);
        if (file.Table is not { } table)
        {
            return false;
        }

        using var json = JsonDocument.Parse(Encoding.UTF8.GetString(octets).TrimStart('\uFEFF'), Lenient);
        Assert.Equal(json.RootElement.TryGetProperty("users", out var users) ? users.GetArrayLength() : 0, table.UserCount);
        foreach (var index in Enumerable.Range(0, table.UserCount))
        {
            var user = table.UserOf(index);
            HasNoControls(user.Name + user.Home);
            AreAlike(user, table.FindLogin(user.Name)?.User);
            Assert.NotEmpty(table.PasswordsOf(index));
        }

        Assert.All(table.LookUp("all@example.org").Users, member => Assert.NotNull(table.FindLogin(member.Name)));

        // A command can add a user to every valid file, and all others stay.
        var document = UsersDocument.Read(octets, Domain, null, out _)!;
        var domain = $"d{random.Next()}.example";
        document.AddDomain(domain);
        document.Add(new($"new@{domain}", "{PLAIN}secret"));
        var changed = UserFile.Parse(new MemoryStream(document.Write(out var errors)), Domain);
        Assert.Empty(errors);
        Assert.Equal(table.UserCount + 1, changed.Table!.UserCount);
        return true;
    }

    // Imported users go into the users' file as they are, or the import is refused.
    private static bool Import(Importer read, byte[] octets)
    {
        var imported = read(octets, new(Domain, null) { IsHomesOnly = read == PopmapReader.Read });
        if (imported.Errors.Count > 0)
        {
            return false;
        }

        Assert.All(imported.Users, user => HasNoControls(user.Name));
        if (read == PopmapReader.Read)
        {
            return imported.Users.Count > 0;
        }

        var document = UsersDocument.Read(null, Domain, null, out _)!;
        new UsersMerge(document, replaces: false).Add(imported.Users, _ => "{PLAIN}hashed");
        if (UserFile.Parse(new MemoryStream(document.Write(out _)), Domain).Table is not { } table)
        {
            return false;
        }

        Assert.Equal(imported.Users.Count, table.UserCount);
        Assert.All(imported.Users, user =>
        {
            var found = table.FindLogin(user.Name)!.Value;
            Assert.Equal((user.Home, user.IsDisabled), (found.User.Home, found.IsDisabled));
        });
        return imported.Users.Count > 0;
    }

    private static bool Director(byte[] octets, Random random)
    {
        // As in Dovecot, a range of addresses names up to 65,536 servers, so its cost is rightly out of proportion.
        var ranges = Encoding.Latin1.GetString(octets).Split([' ', '\t', '\r', '\n', '=', '@']).Select(word => word.Split('-'))
            .Where(ends => ends.Length == 2 && Array.TrueForAll(ends, end => IPAddress.TryParse(end, out _))).ToList();
        if (ranges.Count > 4 || ranges.Exists(ends => NetworkOf(ends[0]) != NetworkOf(ends[1])))
        {
            return false;
        }

        var file = DirectorReader.Read(octets);
        Assert.All(file.Servers, server => Assert.InRange(server.Weight, 0, int.MaxValue));

        // Hosts and notes are written into the comments of a shell script.
        Assert.DoesNotContain('\n', string.Concat(file.Servers.Select(server => server.Host + server.Tag).Concat(file.Notes)));
        return file is { Errors.Count: 0, Servers.Count: > 0 };

        static string NetworkOf(string address) => Convert.ToHexString(IPAddress.Parse(address).GetAddressBytes()[..^1]);
    }

    private static bool NameList(byte[] octets, Random random)
    {
        var names = NameListReader.Read(octets);
        Assert.Distinct(names.Select(name => name.Name));
        Assert.All(names, name => Assert.True(name is { Name.Length: > 0, Line: > 0 } && name.Line <= octets.Length));
        return names.Count > 0;
    }
}
