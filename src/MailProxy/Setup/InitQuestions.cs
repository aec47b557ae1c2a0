namespace MailProxy.Setup;

/// <summary>The questions of <c>mailproxy init</c>. Each question has a command-line option, and is asked only if that option is not given.</summary>
internal sealed class InitQuestions
{
    private readonly Option<string?> _hostName = new("--host-name") { Description = "The name to which mail clients connect, like mail.example.org." };
    private readonly Option<string?> _store = new("--store") { Description = "The mail server behind the proxy: dovecot, cyrus or reference." };
    private readonly Option<string?> _storeAddress = new("--store-address") { Description = "The name or IP address of that mail server." };
    private readonly Option<string?> _users = new("--users") { Description = "Who checks passwords: store (the mail server), file (a list at the proxy), or the URL of an auth_http service." };
    private readonly Option<string?> _checks = new("--checks-passwords") { Description = "Whether the auth_http service checks each password: yes or no." };
    private readonly Option<string?> _certificate = new("--certificate") { Description = "The proxy's certificate: self-signed, acme, or a PEM file." };
    private readonly Option<FileInfo?> _key = new("--key") { Description = "The key of that PEM file. Default: in the file, or privkey.pem or NAME.key beside it." };
    private readonly Option<string?> _listen = new("--listen") { Description = "The IP address of the proxy's ports. Default: all IPv4 addresses." };
    private readonly Option<FileInfo?> _authorities = new("--store-authorities") { Description = "A PEM file with the CA of the mail server's certificate." };
    private readonly Option<bool> _trust = new("--trust-store") { Description = "Trust the self-signed certificate that the mail server shows now." };
    private readonly Option<string?> _acmeServer = new("--acme-server") { Description = "The ACME server's URL. With it, you accept the CA's terms." };

    public void AddTo(Command command)
    {
        _store.CompletionSources.Add("dovecot", "cyrus", "reference");
        Option[] options = [_hostName, _store, _storeAddress, _users, _checks, _certificate, _key, _acmeServer, _listen, _authorities, _trust];
        foreach (var option in options)
        {
            command.Options.Add(option);
        }
    }

    /// <summary>Asks a question whose answer is yes or no. The default answer is no.</summary>
    public static bool Confirm(string question)
    {
        Console.Error.Write($"{question} [y/N] ");
        return Console.ReadLine()?.Trim().ToUpperInvariant() is "Y" or "YES";
    }

    /// <exception cref="IOException">An answer is wrong or missing, and nobody is at the keyboard to correct it.</exception>
    public InitAnswers Ask(ParseResult parsed)
    {
        if (parsed.GetValue(_listen) is { } listen && !IPAddress.TryParse(listen, out _))
        {
            throw new IOException($"{_listen.Name}: '{listen}' is not an IP address.");
        }

        var hostName = Ask(parsed, _hostName, "1. To which name do mail clients connect? For example mail.example.org", null, HostProblem);
        var store = Enum.Parse<StoreKind>(
            Ask(parsed, _store, "2. Which mail server is behind the proxy: dovecot, cyrus or reference (part of MailProxy)?", "dovecot", StoreProblem), true);
        var address = Ask(parsed, _storeAddress, "3. What is its name or IP address?", store == StoreKind.Reference ? "localhost" : null, HostProblem);
        var users = AskForUsers(parsed, store);
        var certificate = Ask(
            parsed, _certificate, "5. Which certificate do mail clients get: self-signed, acme, or a PEM file (its path)?", InitAnswers.SelfSigned,
            text => text is InitAnswers.SelfSigned or InitAnswers.Acme ? null : PemFiles.FindProblem(text));
        var isFile = certificate is not (InitAnswers.SelfSigned or InitAnswers.Acme);
        return new InitAnswers(hostName, store, address, users, isFile ? Path.GetFullPath(certificate) : certificate)
        {
            Key = parsed.GetValue(_key)?.FullName ?? (isFile ? KeyBeside(Path.GetFullPath(certificate)) : null),
            AcmeServer = certificate == InitAnswers.Acme
                ? Ask(parsed, _acmeServer, "Which ACME server? By naming it, you accept its terms.", "https://acme-v02.api.letsencrypt.org/directory", _ => null)
                : null,
            ChecksPasswords = users is not (InitAnswers.UsersFile or InitAnswers.StoresUsers) && AskWhetherServiceChecks(parsed, store),
            ListenAddress = parsed.GetValue(_listen),
            StoreAuthorities = parsed.GetValue(_authorities)?.FullName,
            TrustsStore = parsed.GetValue(_trust),
        };
    }

    private string AskForUsers(ParseResult parsed, StoreKind store)
    {
        if (store == StoreKind.Reference)
        {
            return Ask(
                parsed, _users, "4. Who may log in: the users in a file, or ask an auth_http service (its URL)?", InitAnswers.UsersFile,
                text => text == InitAnswers.StoresUsers ? "the reference store has no passwords. Take file." : UsersProblem(text));
        }

        // Scripts that leave out --users go on with 'user add'.
        return Ask(
            parsed, _users, "4. Who checks passwords: that mail server (store), the proxy by its own list (file), or an auth_http service (its URL)?",
            InitAnswers.StoresUsers, UsersProblem, withoutInput: InitAnswers.UsersFile);
    }

    // The question has no default. Without an answer, the mail server checks the passwords, which is safe with any service.
    private bool AskWhetherServiceChecks(ParseResult parsed, StoreKind store)
    {
        const string Question = "Does the auth_http service check each password (yes), or does it only name the mail server (no)?";
        return Ask(parsed, _checks, Question, null, ProblemOf, withoutInput: "no") == "yes";

        string? ProblemOf(string text) => text switch
        {
            "no" when store == StoreKind.Reference => "the reference store has no passwords, so it needs a service that checks them. If yours does, say yes.",
            "yes" or "no" => null,
            _ => "answer yes or no.",
        };
    }

    private static string Ask(
        ParseResult parsed, Option<string?> option, string question, string? usual, Func<string, string?> problemOf, string? withoutInput = null)
    {
        if (parsed.GetValue(option) is { } given)
        {
            return problemOf(given) is { } problem ? throw new IOException($"{option.Name}: {problem}") : given;
        }

        while (true)
        {
            Console.Error.Write(usual is null ? $"{question}\n> " : $"{question}\n[{usual}] > ");
            var line = Console.ReadLine()?.Trim();
            if (Console.IsInputRedirected || line is null)
            {
                Console.Error.WriteLine(line ?? withoutInput);
            }

            var answer = (line ?? withoutInput) is { Length: > 0 } said ? said : usual;
            if ((answer is null ? "this question needs an answer." : problemOf(answer)) is not { } problem)
            {
                return answer!;
            }

            if (Console.IsInputRedirected || line is null)
            {
                throw new IOException($"{option.Name}: {problem} Nothing was written.");
            }

            Console.Error.WriteLine($"That does not work: {problem}");
        }
    }

    private static string? HostProblem(string text) =>
        Uri.CheckHostName(text) == UriHostNameType.Unknown || text.Contains('[', StringComparison.Ordinal) ? $"'{text}' is neither a host name nor an IP address."
        : Ascii.IsValid(text) ? null
        : $"write '{text}' in ASCII, as it is in the DNS (xn--...).";

    private static string? StoreProblem(string text) =>
        Enum.GetNames<StoreKind>().Contains(text, StringComparer.OrdinalIgnoreCase) ? null : $"'{text}' is not dovecot, cyrus or reference.";

    private static string? UsersProblem(string text) =>
        text is InitAnswers.UsersFile or InitAnswers.StoresUsers || (Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https")
            ? null
            : $"'{text}' is neither store, nor file, nor a URL. For LDAP or SQL, take file now, and change the section Directory afterwards.";

    // Finds the certificate's key file. certbot names it privkey.pem. Most other programs use the certificate's file name with the extension .key.
    private static string? KeyBeside(string certificate) => File.ReadAllText(certificate).Contains("PRIVATE KEY", StringComparison.Ordinal)
        ? null
        : Array.Find([Path.ChangeExtension(certificate, ".key"), Path.Combine(Path.GetDirectoryName(certificate)!, "privkey.pem")], File.Exists)
            ?? throw new IOException($"{certificate} has no private key, and there is none beside it. Name the key's file by --key.");
}
