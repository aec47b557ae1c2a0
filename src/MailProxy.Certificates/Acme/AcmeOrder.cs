using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace MailProxy.Certificates.Acme;

/// <summary>Runs one certificate order, from signing in to the account to downloading the certificate (RFC 8555 7.4).</summary>
internal sealed class AcmeOrder(AcmeClient client, AcmeOptions options, IReadOnlyList<string> names, ILogger logger, TimeProvider time)
{
    private const string Error = "urn:ietf:params:acme:error:";

    private static readonly TimeSpan ShortestPoll = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPoll = TimeSpan.FromSeconds(15);

    /// <summary>Returns the certificate, its intermediates and its key, as one PEM text.</summary>
    /// <param name="publish">Shares the challenge responses with all proxies, because the CA may connect to any of them.</param>
    public async Task<string> RunAsync(OrderPlan plan, Func<IReadOnlyList<AcmeChallenge>, Task> publish, CancellationToken stop)
    {
        await client.SignInAsync(stop);
        var order = await PlaceAsync(plan.Replaced is null || client.RenewalInfoUrl is null ? null : RenewalAdvice.IdOf(plan.Replaced), stop);
        var orderUrl = order.Location ?? throw new AcmeException("the server did not say where the order is.");
        await ProveNamesAsync(order.Json["authorizations"]?.AsArray() ?? [], publish, stop);
        await WaitAsync(orderUrl, "ready", stop);

        using AsymmetricAlgorithm key = options.KeyType == "rsa"
            ? plan.KeyOwner?.GetRSAPrivateKey() ?? RSA.Create(2048)
            : plan.KeyOwner?.GetECDsaPrivateKey() ?? ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = Base64Url.EncodeToString(SelfSigned.Request(key, names).CreateSigningRequest());
        try
        {
            await client.PostAsync(AcmeAnswer.Text(order.Json, "finalize"), new JsonObject { ["csr"] = request }, stop);
        }
        catch (AcmeException exception) when (plan.KeyOwner is not null && exception.Type is $"{Error}badCSR" or $"{Error}badPublicKey")
        {
            // The proxy does not change the key by itself, because senders that check DANE would then deliver no mail.
            throw new AcmeException($"{exception.Message.TrimEnd('.')}. If it refuses the kept key, run: mailproxy certificates renew --new-key");
        }

        var chain = await client.PostAsync(AcmeAnswer.Text(await WaitAsync(orderUrl, "valid", stop), "certificate"), null, stop);
        return $"{chain.Body}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    private async Task<AcmeAnswer> PlaceAsync(string? replaced, CancellationToken stop)
    {
        var order = new JsonObject { ["identifiers"] = new JsonArray([.. names.Select(name => new JsonObject { ["type"] = "dns", ["value"] = name })]) };
        if (replaced is not null)
        {
            order["replaces"] = replaced;
        }

        try
        {
            return await client.PostAsync(client.UrlOf("newOrder"), order, stop);
        }
        catch (AcmeException exception) when (replaced is not null && exception is { Status: not (null or HttpStatusCode.TooManyRequests), Wait: null })
        {
            // The CA refuses the field if an interrupted order has named the same certificate, or if the account is a new one (RFC 9773 5).
            return await PlaceAsync(null, stop);
        }
    }

    private async Task ProveNamesAsync(JsonArray authorizations, Func<IReadOnlyList<AcmeChallenge>, Task> publish, CancellationToken stop)
    {
        var open = new List<(string Authorization, string Url, AcmeChallenge Challenge)>();
        foreach (var url in authorizations.Select(entry => $"{entry}"))
        {
            // An authorization may already be valid, because the CA remembers a successful validation for some weeks. The name then needs no challenge.
            var authorization = (await client.PostAsync(url, null, stop)).Json;
            if (AcmeAnswer.Text(authorization, "status") != "valid")
            {
                var name = AcmeAnswer.Text(authorization["identifier"], "value");
                if (!names.Contains(name, StringComparer.OrdinalIgnoreCase) && !names.Contains($"*.{name}", StringComparer.OrdinalIgnoreCase))
                {
                    // The name would reach the operator's program.
                    throw new AcmeException($"the CA wants a proof for '{name}', which is not in the order.");
                }

                var offer = authorization["challenges"]?.AsArray().FirstOrDefault(challenge => AcmeAnswer.Text(challenge, "type") == options.Challenge)
                    ?? throw new AcmeException($"the CA does not offer {options.Challenge} for {name}. Use another Acme:Challenge.");
                var token = AcmeAnswer.Text(offer, "token");
                open.Add((url, AcmeAnswer.Text(offer, "url"), new AcmeChallenge(name, token, $"{token}.{client.Thumbprint}")));
            }
        }

        AcmeChallenge[] challenges = [.. open.Select(entry => entry.Challenge)];
        await publish(challenges);
        await (options.Challenge == AcmeOptions.ByDns
            ? new DnsCommand(options, logger, time).WithRecordsAsync(challenges, ValidateAsync, stop)
            : ValidateAsync());

        async Task ValidateAsync()
        {
            foreach (var (_, url, _) in open)
            {
                await client.PostAsync(url, [], stop);
            }

            foreach (var (authorization, _, _) in open)
            {
                await WaitAsync(authorization, "valid", stop);
            }
        }
    }

    private async Task<JsonNode> WaitAsync(string url, string wanted, CancellationToken stop)
    {
        while (true)
        {
            var answer = await client.PostAsync(url, null, stop);
            var (json, status) = (answer.Json, AcmeAnswer.Text(answer.Json, "status"));
            if (status == wanted)
            {
                return json;
            }

            if (status is not ("pending" or "processing" or "ready"))
            {
                var error = json["error"] ?? json["challenges"]?.AsArray().Select(challenge => challenge?["error"]).FirstOrDefault(found => found is not null);
                throw new AcmeException($"the CA refused {json["identifier"]?["value"]?.ToString() ?? "the order"}: {error?["detail"]?.ToString() ?? status}");
            }

            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(answer.Wait?.Ticks ?? 0, ShortestPoll.Ticks, LongestPoll.Ticks)), time, stop);
        }
    }
}
