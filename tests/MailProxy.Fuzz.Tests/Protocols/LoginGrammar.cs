using MailProxy.Protocols.Pop3;
using MailProxy.Protocols.Referrals;
using MailProxy.Protocols.Sasl;
using MailProxy.Protocols.Tests.Fuzz;
using static MailProxy.Fuzz.Tests.Protocols.GrammarTarget;

namespace MailProxy.Fuzz.Tests.Protocols;

/// <summary>SASL, referrals and POP3.</summary>
internal static class LoginGrammar
{
    public static FuzzTarget Target() => new GrammarTarget(["Sasl", "Referrals", "Pop3"],
    [
        new("Sasl/SaslBase64*", Base64),
        new("Sasl/SaslPlain*", Passwords),
        new("Sasl/*Bearer*", Tokens),
        new("Sasl/SaslXOAuth2*", Tokens),
        new("Sasl/Scram*", Scram),
        new("Referrals/*", Referrals),
        new("Pop3/*", Pop3),
    ]);

    private static void Base64(byte[] octets, Random random)
    {
        var isInitial = octets.Length % 2 == 1;
        var status = SaslBase64.TryDecode(new(octets), isInitial, 1_000, out var value);
        Assert.Equal(status, SaslBase64.TryDecode(RandomCuts.Sequence(octets, random), isInitial, 1_000, out var again));
        Assert.Equal(value, again);
    }

    private static void Passwords(byte[] octets, Random random)
    {
        if (SaslPlain.TryParse(octets, out var plain) == ReadStatus.Done)
        {
            Assert.Equal(octets, plain!.ToMessage());
        }

        // No test of the parser gives seeds with a digest.
        CramResponse.TryParse(octets, out _);
        CramResponse.TryParse([.. octets, .. " 0123456789abcdef0123456789abcdef"u8], out _);
    }

    private static void Tokens(byte[] octets, Random random)
    {
        BearerToken.TryRead(octets, out _);
        if (SaslOAuthBearer.TryParse(octets, out var bearer) == ReadStatus.Done)
        {
            Assert.Equal(ReadStatus.Done, SaslOAuthBearer.TryParse(bearer!.ToMessage(), out var again));
            Assert.Equal(bearer, again! with { Token = bearer.Token });
            Assert.Equal(bearer.Token, again.Token);
        }

        if (SaslXOAuth2.TryParse(octets, out var google) == ReadStatus.Done)
        {
            Assert.Equal(ReadStatus.Done, SaslXOAuth2.TryParse(google!.ToMessage(), out var again));
            Assert.Equal(google.User, again!.User);
            Assert.Equal(google.Token, again.Token);
        }
    }

    private static void Scram(byte[] octets, Random random)
    {
        ScramClientFirst.TryParse(octets, out _);
        ScramClientFinal.TryParse(octets, out var final);
        final?.Binds("n,,", []);
    }

    private static void Referrals(byte[] octets, Random random)
    {
        var text = Encoding.UTF8.GetString(octets);
        UserReferral?[] found = [UserReferral.OfImap(text), UserReferral.OfPop3(text), UserReferral.OfSieve(text), UserReferral.OfSmtp(text)];
        Assert.DoesNotContain(found, referral => $"{referral}".Any(char.IsControl));
    }

    private static void Pop3(byte[] octets, Random random)
    {
        Assert.Equal(Command(new(octets)), Command(RandomCuts.Sequence(octets, random)));
        ReadInPieces(octets, random, (in buffer, out result, out end) => With(Pop3Reply.TryRead(buffer, 512, out var reply, out end), reply, out result));

        static object Command(ReadOnlySequence<byte> line) => (Pop3Command.TryParse(line, out var command), command.Verb, command.Argument.Length);
    }
}
