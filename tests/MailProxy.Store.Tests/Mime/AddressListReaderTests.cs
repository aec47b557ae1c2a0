using System.Text;
using CsCheck;
using MailProxy.Store.Mime;
using MailProxy.Testing.Fuzzing;
using Xunit;

namespace MailProxy.Store.Tests.Mime;

/// <summary>Addresses are shown as <c>name|route|mailbox|host</c>, with <c>-</c> for NIL.</summary>
public sealed class AddressListReaderTests
{
    [Theory]
    [InlineData("", "")]
    [InlineData("a@b", "-|-|a|b")]
    [InlineData("Bob <a@b>, c@d", "Bob|-|a|b -|-|c|d")]
    [InlineData("\"Doe, Jane\" <a@b>", "Doe, Jane|-|a|b")]
    [InlineData("\"a \\\"b\\\" c\" d <x@y>", "a \"b\" c d|-|x|y")]
    [InlineData("=?koi8-r?B?8NLJ18XU?= =?koi8-r?B?8NLJ18XU?= <a@b>", "=?koi8-r?B?8NLJ18XU?= =?koi8-r?B?8NLJ18XU?=|-|a|b")]
    [InlineData("J\u00f6rg <a@b>", "J\u00f6rg|-|a|b")]
    [InlineData("a@b (Real (very) Name)", "Real (very) Name|-|a|b")]
    [InlineData("<a (x)@ (y) b>", "-|-|a|b")]
    [InlineData("\"a b\"@c", "-|-|a b|c")]
    [InlineData("\"a@b\"@c", "-|-|a@b|c")]
    [InlineData("a@[IPv6:::1]", "-|-|a|[IPv6:::1]")]
    [InlineData("<@route:user@domain>", "-|@route|user|domain")]
    [InlineData("Bob <@a, @b:user@domain>", "Bob|@a,@b|user|domain")]
    public void Valid_addresses_are_read(string field, string expected) => Assert.Equal(expected, Show(field));

    [Theory]
    [InlineData("g: a@b, Bob <c@d>;", "-|-|g|- -|-|a|b Bob|-|c|d -|-|-|-")]
    [InlineData("undisclosed-recipients:;", "-|-|undisclosed-recipients|- -|-|-|-")]
    [InlineData("g: a@b;, h: c@d;, e@f", "-|-|g|- -|-|a|b -|-|-|- -|-|h|- -|-|c|d -|-|-|- -|-|e|f")]
    [InlineData("g: a@b", "-|-|g|- -|-|a|b -|-|-|-")]
    [InlineData("g: h: a@b;;", "-|-|g|- -|-|h| -|-|a|b -|-|-|-")]
    public void Groups_have_a_beginning_and_an_end(string field, string expected) => Assert.Equal(expected, Show(field));

    [Theory]
    [InlineData("bob.@m, b..b@m, .b@m, carol@c", "-|-|bob.|m -|-|b..b|m -|-|.b|m -|-|carol|c")]
    [InlineData("a@b; c@d", "-|-|a|b -|-|c|d")]
    [InlineData("Bob <>, c@d", "Bob|-|| -|-|c|d")]
    [InlineData("<>", "")]
    [InlineData(",,a@b,,", "-|-|a|b")]
    [InlineData("bob", "-|-|bob|")]
    [InlineData("John Smith", "John Smith|-||")]
    [InlineData("MAILER-DAEMON (Mail Delivery System)", "Mail Delivery System|-|MAILER-DAEMON|")]
    [InlineData("Bob a@b", "Bob|-|a|b")]
    [InlineData("a@b c@d", "-|-|a|b -|-|c|d")]
    [InlineData("a@b <a@b>", "a@b|-|a|b")]
    [InlineData("'a@b' <a@b>", "'a@b'|-|a|b")]
    [InlineData("Bob @ Work <a@b>", "Bob @ Work|-|a|b")]
    [InlineData("Bob <a@b> x", "Bob|-|a|b")]
    [InlineData("Bob <<a@b>>", "Bob|-|a|b")]
    [InlineData("Bob <a@b, Ann <c@d>", "Bob|-|a|b Ann|-|c|d")]
    [InlineData("Bob <a@b", "Bob|-|a|b")]
    [InlineData("\"Bob <a@b>, c@d", "Bob|-|a|b -|-|c|d")]
    [InlineData("(Bob a@b, c@d", "Bob|-|a|b -|-|c|d")]
    [InlineData(":: a@b", "-|-|a|b")]
    [InlineData("a@", "-|-|a|")]
    [InlineData("@b", "-|-||b")]
    public void A_malformed_address_does_not_affect_the_others(string field, string expected) => Assert.Equal(expected, Show(field));

    [Fact]
    public void Written_addresses_can_be_read()
    {
        var text = Gen.String[Gen.Char[' ', '\u00ff'].Where(octet => !char.IsControl(octet)), 1, 12].Select(name => name.Trim()).Where(name => name.Length > 0);
        var atom = Gen.String[Gen.Char.AlphaNumeric, 1, 8];
        var address = Gen.Select(text, text, atom, (name, mailbox, host) => new HeaderAddress(name, null, mailbox, host));
        address.Array[0, 5].Sample(
            addresses => Assert.Equal(
                addresses, AddressListReader.Read(string.Join(", ", addresses.Select(one => $"{Quote(one.Name!)} <{Quote(one.Mailbox!)}@{one.Host}>")))));
    }

    [Fact]
    public void Any_input_is_read_and_groups_are_closed() =>
        new Fuzzer(["Bob <a@b>, \"x, y\" <@r:c@[1.2.3.4]>", "g: a@b, (c (d) \\) e) f@g;, h: i;"],
            ["<", ">", "@", ":", ";", ",", "(", ")", "\"", "\\", "[", "]", " ", "\t", "a@b", "=?x?q?y?="]).Run((octets, _) =>
        {
            var addresses = AddressListReader.Read(Encoding.Latin1.GetString(octets));
            var isOpen = false;
            foreach (var address in addresses.Where(address => address.Host is null))
            {
                Assert.Equal(isOpen, address.Mailbox is null);
                isOpen = !isOpen;
            }

            Assert.False(isOpen);
            return $"{Math.Min(addresses.Count, 8)} {addresses.Count(address => address.Name is null)} {addresses.Count(address => address.Route is null)}";
        });

    [Theory]
    [InlineData("<")]
    [InlineData("(")]
    [InlineData("\"")]
    [InlineData("\\\"")]
    [InlineData("@[")]
    [InlineData("<@")]
    [InlineData("a@b ")]
    [InlineData("(a) ")]
    [InlineData(":")]
    public async Task The_longest_list_is_read_quickly(string piece)
    {
        // An algorithm with quadratic time would take minutes for this.
        var list = string.Concat(Enumerable.Repeat(piece, 262_144 / piece.Length));
        await Task.Run(() => AddressListReader.Read(list)).WaitAsync(TimeSpan.FromSeconds(20));
        await Task.Run(() => AddressListReader.Read(list + ")]\">")).WaitAsync(TimeSpan.FromSeconds(20));
    }

    private static string Quote(string text) => $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    private static string Show(string field) =>
        string.Join(' ', AddressListReader.Read(field).Select(one => $"{one.Name ?? "-"}|{one.Route ?? "-"}|{one.Mailbox ?? "-"}|{one.Host ?? "-"}"));
}
