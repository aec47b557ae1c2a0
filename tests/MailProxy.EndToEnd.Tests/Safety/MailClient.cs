using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>A client of IMAP, POP3, ManageSieve, SMTP or LMTP. A disconnect is an IOException.</summary>
internal sealed class MailClient(Wire wire, string protocol, People people)
{
    /// <summary>Stands for IMAP's LOGIN, and for POP3's USER and PASS.</summary>
    public const string Command = "command";

    public const string Hello = "EHLO client.example";

    public static string CramDigest(string password, string challenge) => Convert.ToHexStringLower(
        CryptographicOperations.HmacData(
            HashAlgorithmName.MD5, Encoding.ASCII.GetBytes(password), Encoding.ASCII.GetBytes(challenge)));

    /// <summary>The command that begins a SASL exchange.</summary>
    public static string Authenticate(string protocol, string mechanism) => protocol switch
    {
        "imap" => $"a AUTHENTICATE {mechanism}",
        "sieve" => $"AUTHENTICATE \"{mechanism}\"",
        _ => $"AUTH {mechanism}",
    };

    public async Task GreetAsync()
    {
        await (protocol == "imap" ? wire.ReadAsync() : ReplyAsync());
        if (protocol is "submission" or "mx" or "lmtp")
        {
            await SayAsync(protocol == "lmtp" ? "LHLO client.example" : Hello);
        }
    }

    /// <summary>Sends the commands at once, and returns the last reply.</summary>
    public async Task<string> SayAsync(params string[] commands)
    {
        await wire.SendAsync(commands);
        var reply = "";
        foreach (var _ in commands)
        {
            reply = await ReplyAsync();
        }

        return reply;
    }

    public async Task<bool> LogInAsync(string mechanism, Credentials given)
    {
        if (mechanism == Command && protocol == "imap")
        {
            return IsYes(await SayAsync($"a LOGIN \"{given.Name}\" \"{given.Secret}\""));
        }

        if (mechanism == Command)
        {
            return IsYes(await SayAsync($"USER {given.Name}")) && IsYes(await SayAsync($"PASS {given.Secret}"));
        }

        var identity = given.ActsAs.Length > 0 ? $"a={given.ActsAs}" : "";
        var bearer = $"\u0001auth=Bearer {given.Secret}\u0001\u0001";
        var scram = new ScramClient(HashAlgorithmName.SHA256, given.Name, given.Secret, $"n,{identity},");
        var reply = await SayAsync(Authenticate(protocol, mechanism));
        for (var step = 0; ChallengeOf(reply) is { } challenge; step++)
        {
            var response = (mechanism, step) switch
            {
                ("PLAIN", 0) => Wire.Encode($"{given.ActsAs}\0{given.Name}\0{given.Secret}"),
                ("LOGIN", _) => Wire.Encode(step == 0 ? given.Name : given.Secret),
                ("EXTERNAL", 0) => Wire.Encode(given.ActsAs),
                ("CRAM-MD5", 0) => Wire.Encode($"{given.Name} {CramDigest(given.Secret, Wire.Decode(challenge))}"),
                ("SCRAM-SHA-256", 0) => scram.First,
                ("SCRAM-SHA-256", 1) => scram.Final(challenge),
                ("OAUTHBEARER", 0) => Wire.Encode($"n,{identity},{bearer}"),
                ("OAUTHBEARER", _) => Wire.Encode("\u0001"),
                ("XOAUTH2", 0) => Wire.Encode($"user={(identity.Length > 0 ? given.ActsAs : given.Name)}{bearer}"),
                _ => "",
            };

            // A short response has no secret, and may occur in an output by chance.
            if (response.Length > 40)
            {
                people.Keep(response, "a SASL response");
            }

            reply = await SayAsync(protocol == "sieve" ? $"{{{response.Length}+}}\r\n{response}" : response);
        }

        return IsYes(reply);
    }

    public async Task SendAsync(string sender, string recipient, string subject)
    {
        if (IsYes(await SayAsync($"MAIL FROM:<{sender}>")) && IsYes(await SayAsync($"RCPT TO:<{recipient}>"))
            && await SayAsync("DATA") is ['3', ..])
        {
            await SayAsync($"Subject: {subject}\r\n\r\nText\r\n.");
        }
    }

    private static bool IsYes(string reply) =>
        reply is ['2', ..] or ['O', 'K', ..] or ['+', 'O', 'K', ..] or ['a', ' ', 'O', 'K', ..];

    private static string? ChallengeOf(string reply) => reply switch
    {
        "+" or ['+', ' ', ..] => reply[1..].Trim(),
        ['3', '3', '4', ..] => reply[3..].Trim(),
        ['"', ..] => reply.Trim('"'),
        _ => null,
    };

    // Returns the reply's last line. In ManageSieve, a challenge is one string, and a capability is in upper case.
    private Task<string> ReplyAsync() => wire.ReadAsync(line => protocol switch
    {
        "imap" => line[0] != '*',
        "pop3" => true,
        "sieve" => line[0] != '"' || line == "\"\"" || (!line.Contains(' ') && line.Any(char.IsLower)),
        _ => line.Length < 4 || line[3] != '-',
    });
}

/// <param name="Kind">password, token, certificate or cookie.</param>
/// <param name="ActsAs">The authorization identity.</param>
internal sealed record Credentials(
    string Kind, string Name, string Secret, string ActsAs = "", X509Certificate2? Certificate = null);
