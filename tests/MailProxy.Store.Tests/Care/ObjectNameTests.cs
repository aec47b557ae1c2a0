using MailProxy.Store.Engine.Archive;
using Xunit;

namespace MailProxy.Store.Tests.Care;

public sealed class ObjectNameTests
{
    private const string Digest = "0123456789abcdef";

    [Theory]
    [InlineData("")]
    [InlineData("notes.txt")]
    [InlineData("a@b/2026/03/01/120000.000-1f-.eml")]
    [InlineData("a@b/2026/13/01/120000.000-1f-ab.eml")]
    [InlineData("a@b/1969/03/01/120000.000-1f-ab.eml")]
    [InlineData("a@b/2026/03/01/120000.000-01f-ab.eml")]
    [InlineData("a@b/2026/03/01/120000.000-1f-ab.txt")]
    [InlineData("A@b/2026/03/01/120000.000-1f-ab.eml")]
    [InlineData("nobody/2026/03/01/120000.000-1f-ab.eml")]
    public void A_name_that_no_store_makes_is_no_entry(string name) => Assert.Null(ObjectName.Read(name));

    [Fact]
    public void A_shortened_user_must_be_named()
    {
        var user = $"{new string('a', 60)}@{string.Join('.', Enumerable.Repeat(new string('b', 60), 3))}.org";
        var name = ObjectName.Of(new(user, 5, 7), Digest);

        Assert.Equal((null, user), (ObjectName.Read(name), ObjectName.Read(name, user)?.User));
    }

    [Fact]
    public void A_name_gives_its_entry_and_no_part_of_it_does()
    {
        var random = new Random(1);
        for (var round = 0; round < 500; round++)
        {
            var user = $"{new string(random.GetItems<char>("ab2f%/-+ü", random.Next(1, 12)))}@my-example.org";
            var entry = new ArchiveEntry(user, random.NextInt64(4_000_000_000_000), (ulong)random.NextInt64());
            var name = ObjectName.Of(entry, Digest);

            Assert.Equal(entry with { Object = name }, ObjectName.Read(name));
            Assert.All(Enumerable.Range(0, name.Length), length => Assert.Null(ObjectName.Read(name[..length])));
            var changed = name.Remove(random.Next(name.Length), 1).Insert(random.Next(name.Length), ((char)random.Next(256)).ToString());
            Assert.Equal(changed, ObjectName.Read(changed)?.Object ?? changed);
        }
    }
}
