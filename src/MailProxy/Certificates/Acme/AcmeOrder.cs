using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using MailProxy.Setup;

namespace MailProxy.Certificates.Acme;

/// <summary>Runs one certificate order, from signing in to the account to downloading the certificate (RFC 8555 7.4).</summary>
internal sealed class AcmeOrder(AcmeClient client, AcmeOptions options, IReadOnlyList<string> names, TimeProvider time)
{
    private static readonly TimeSpan ShortestPoll = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPoll = TimeSpan.FromSeconds(15);

    /// <summary>Returns the certificate, its intermediates and its key, as one PEM text.</summary>
    /// <param name="publish">Shares the challenge responses with all proxies, because the CA may connect to any of them.</param>
    public async Task<string> RunAsync(Func<IReadOnlyList<AcmeChallenge>, Task> publish, CancellationToken stop)
    {
        await client.SignInAsync(stop);
        var identifiers = new JsonArray([.. names.Select(name => new JsonObject { ["type"] = "dns", ["value"] = name })]);
        var order = await client.PostAsync(client.UrlOf("newOrder"), new JsonObject { ["identifiers"] = identifiers }, stop);
        var orderUrl = order.Location ?? throw new AcmeException("the server did not say where the order is.");
        await ProveNamesAsync(order.Json["authorizations"]?.AsArray() ?? [], publish, stop);
        await WaitAsync(orderUrl, "ready", stop);

        using AsymmetricAlgorithm key = options.KeyType == "rsa" ? RSA.Create(2048) : ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = Base64Url.EncodeToString(SelfSigned.Request(key, names).CreateSigningRequest());
        await client.PostAsync(AcmeAnswer.Text(order.Json, "finalize"), new JsonObject { ["csr"] = request }, stop);
        var chain = await client.PostAsync(AcmeAnswer.Text(await WaitAsync(orderUrl, "valid", stop), "certificate"), null, stop);
        return $"{chain.Body}\n{key.ExportPkcs8PrivateKeyPem()}\n";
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
                var offer = authorization["challenges"]?.AsArray().FirstOrDefault(challenge => AcmeAnswer.Text(challenge, "type") == options.Challenge)
                    ?? throw new AcmeException($"the CA does not offer {options.Challenge} for {name}. Use the other Acme:Challenge.");
                var token = AcmeAnswer.Text(offer, "token");
                open.Add((url, AcmeAnswer.Text(offer, "url"), new AcmeChallenge(name, token, $"{token}.{client.Thumbprint}")));
            }
        }

        await publish([.. open.Select(entry => entry.Challenge)]);
        foreach (var (_, url, _) in open)
        {
            await client.PostAsync(url, [], stop);
        }

        foreach (var (authorization, _, _) in open)
        {
            await WaitAsync(authorization, "valid", stop);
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
