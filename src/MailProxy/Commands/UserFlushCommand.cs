namespace MailProxy.Commands;

/// <summary>
/// <c>mailproxy user flush USER</c>: makes the proxies forget what they have cached about a user from the directory. A new password, or the disabling of the
/// account, then takes effect at once. Open sessions go on.
/// </summary>
internal static class UserFlushCommand
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    public static Command Create()
    {
        var user = new Argument<string>("USER") { Description = "The canonical name, or an address." };
        var arguments = ConfigArguments.OfOperator();
        var admin = new Option<string[]>("--admin") { Description = "A proxy's admin address, ip:port or URL. Repeat for each proxy." };
        var command = new Command("flush", "Delete what proxies have cached about a user, so that they ask the directory again.") { user, admin };
        arguments.AddTo(command);
        command.SetAction((parsed, stop) =>
        {
            // If the operator names proxies, no configuration is needed, so the default file is not read.
            var admins = parsed.GetValue(admin) ?? [];
            var file = arguments.IsNamed(parsed) || (admins.Length == 0 && DefaultFile.Find().Path is not null) ? arguments.AnnouncedFile(parsed) : null;
            return FlushAsync(parsed.GetRequiredValue(user), file, arguments.Overrides(parsed), admins, stop);
        });
        return command;
    }

    private static async Task<int> FlushAsync(string user, string? file, IReadOnlyList<string> overrides, string[] admins, CancellationToken stop)
    {
        var targets = new List<Uri>();
        try
        {
            if (file is not null && OperatorConfig.Load(file, overrides).Http.Admin is { Length: > 0 } own)
            {
                admins = [.. admins, own];
            }
        }
        catch (InvalidConfigurationException exception)
        {
            await Terminal.Error.WriteLineAsync(exception.Message);
            return 1;
        }

        foreach (var text in admins)
        {
            if (!Uri.TryCreate(text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}", UriKind.Absolute, out var uri))
            {
                await Terminal.Error.WriteLineAsync($"'{text}' is not an address: write ip:port.");
                return 2;
            }

            // A proxy that listens on all addresses (0.0.0.0) is reached at localhost.
            targets.Add(uri.Host is "0.0.0.0" or "[::]" ? new UriBuilder(uri) { Host = "localhost" }.Uri : uri);
        }

        if (targets.Count == 0)
        {
            await Terminal.Error.WriteLineAsync("Name the proxies by --admin ip:port, or by --config with a configuration that has Http:Admin.");
            return 2;
        }

        using var client = new HttpClient { Timeout = Patience };
        var failed = 0;
        foreach (var target in targets)
        {
            failed += await FlushAsync(client, target, user, stop) ? 0 : 1;
        }

        return failed == 0 ? 0 : 1;
    }

    private static async Task<bool> FlushAsync(HttpClient client, Uri target, string user, CancellationToken stop)
    {
        try
        {
            using var response = await client.PostAsync(new Uri(target, $"/directory/forget?user={Uri.EscapeDataString(user)}"), null, stop);
            var text = (await response.Content.ReadAsStringAsync(stop)).Trim();
            if (response.IsSuccessStatusCode && int.TryParse(text, CultureInfo.InvariantCulture, out var forgotten))
            {
                Terminal.Out.WriteLine($"{target.Authority}: {forgotten} cached answers about {user} deleted.");
                return true;
            }

            await Terminal.Error.WriteLineAsync($"{target.Authority}: answered {(int)response.StatusCode} {text}. Is that a proxy's Http:Admin address?");
        }
        catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException)
        {
            await Terminal.Error.WriteLineAsync($"{target.Authority}: {exception.Message}");
        }

        return false;
    }
}
