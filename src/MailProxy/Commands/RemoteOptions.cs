using MailProxy.Operations.Mail;

namespace MailProxy.Commands;

/// <summary>
/// The options that run an operator's command on a remote proxy and print its output locally, as in <c>mailproxy sessions --api
/// https://proxy-1.internal:8443</c>.
/// </summary>
internal sealed class RemoteOptions
{
    private const string UrlVariable = "MAILPROXY_API";
    private const string TokenVariable = "MAILPROXY_API_TOKEN_FILE";
    private const string AuthoritiesVariable = "MAILPROXY_API_AUTHORITIES";
    private const string CertificateVariable = "MAILPROXY_API_CERTIFICATE";
    private const string KeyVariable = "MAILPROXY_API_KEY";

    // The timeout is long because a remote command can be slow to start, for example if it reads a large file of users.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Option<string?> _url = New<string?>("--api", $"Run the command at the admin API with this URL. Files for it: --api-token-file, --api-authorities, --api-certificate, --api-key. Default: {UrlVariable}.");
    private readonly Option<FileInfo?> _token = New<FileInfo?>("--api-token-file", $"For --api: the file with the proxy's admin token. Default: {TokenVariable}.");
    private readonly Option<FileInfo?> _authorities =
        New<FileInfo?>("--api-authorities", $"For --api with https: PEM file with the CAs that sign the proxies' certificates. Default: {AuthoritiesVariable}.");

    private readonly Option<FileInfo?> _certificate =
        New<FileInfo?>("--api-certificate", $"For --api, if the proxies ask for one: PEM file with your certificate. Default: {CertificateVariable}.");
    private readonly Option<FileInfo?> _key = New<FileInfo?>("--api-key", $"The private key of --api-certificate, if it is in a file of its own. Default: {KeyVariable}.");

    public void AddTo(RootCommand root)
    {
        root.Options.Add(_url);
        root.Options.Add(_token);
        root.Options.Add(_authorities);
        root.Options.Add(_certificate);
        root.Options.Add(_key);
    }

    /// <summary>Leaves these options out of the help. For a command that can run remotely, <c>--api</c> stays, and names the others.</summary>
    public void ShortenHelp(bool isRemote) =>
        (_url.Hidden, _token.Hidden, _authorities.Hidden, _certificate.Hidden, _key.Hidden) = (!isRemote, true, true, true, true);

    /// <summary>Returns the URL of the admin API, or null if the command runs locally.</summary>
    public string? Url(ParseResult parsed)
    {
        // MAILPROXY_API applies only to commands that can run remotely. All other commands, such as those that start a node, ignore the variable.
        var named = parsed.GetValue(_url);
        return named ?? (RemoteCommands.Find(parsed) is null ? null : Environment.GetEnvironmentVariable(UrlVariable) is { Length: > 0 } usual ? usual : null);
    }

    /// <returns>The command's exit code.</returns>
    public async Task<int> RunAsync(ParseResult parsed, string text, string[] args, TextWriter output, TextWriter errors)
    {
        var failure = RemoteCommands.Find(parsed)?.Operation.FailureCode ?? 1;
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
        {
            return await CommandOutput.RefuseAsync($"--api (or {UrlVariable}): this is not a URL like https://proxy-1.internal:8443.", failure);
        }

        if (RemoteCommands.Refusal(parsed) is { } refusal)
        {
            return await CommandOutput.RefuseAsync(refusal, failure);
        }

        var input = "";
        if (RemoteCommands.Find(parsed)!.Operation.Effect == Effect.TriesPassword)
        {
            // The password is read locally, and sent with the command.
            if (PasswordPrompt.Read("The user's password: ") is not { } typed)
            {
                return await CommandOutput.RefuseAsync("No password was given.");
            }

            input = Encoding.UTF8.GetString(typed);
        }

        try
        {
            var (token, authorities) = (FileOf(parsed, _token, TokenVariable), FileOf(parsed, _authorities, AuthoritiesVariable));
            var certificate = FileOf(parsed, _certificate, CertificateVariable);
            using var client = new AdminClient(new AdminClientSettings(
                token is null ? null : AdminTokenFile.Load(token),
                authorities is null ? null : PemFiles.LoadCertificates(authorities),
                certificate is null ? null : PemFiles.LoadWithKey(certificate, FileOf(parsed, _key, KeyVariable) ?? certificate),
                Patience));
            var command = new AdminCommand(
                WithoutOwn(args), input, OperationCommand.Operator, OperatorZone.NamesOf(TimeZoneInfo.Local, DateTimeOffset.UtcNow));
            return await new RemoteCommand(client, command, output, errors, TimeProvider.System).RunAsync(url, CancellationToken.None) ?? failure;
        }
        catch (CertificateFileException exception)
        {
            return await CommandOutput.RefuseAsync(exception.Message, failure);
        }
    }

    private static Option<T> New<T>(string name, string description) => new(name) { Description = description, Recursive = true };

    private static string? FileOf(ParseResult parsed, Option<FileInfo?> option, string variable) =>
        parsed.GetValue(option)?.FullName ?? (Environment.GetEnvironmentVariable(variable) is { Length: > 0 } usual ? usual : null);

    // Returns the arguments without the --api options and their values. A value is either the next argument, or follows "=".
    private string[] WithoutOwn(string[] args)
    {
        string[] own = [_url.Name, _token.Name, _authorities.Name, _certificate.Name, _key.Name];
        return [.. args.Where((argument, index) => !own.Contains(argument.Split('=', ':')[0]) && (index == 0 || !own.Contains(args[index - 1])))];
    }
}
