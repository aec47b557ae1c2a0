using MailProxy.Transport.Tls;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Transport.Tests.Tls;

public sealed class FileFollowerTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Fact]
    public void A_file_is_reported_once_and_not_while_it_is_written()
    {
        var (time, reported) = (new FakeTimeProvider(), new List<string>());
        using var follower = new FileFollower(() => [_path], TimeSpan.FromSeconds(4), () => reported.Add(File.ReadAllText(_path)), time);
        File.WriteAllText(_path, "sec");
        time.Advance(TimeSpan.FromSeconds(2));
        File.WriteAllText(_path, "secret");
        time.Advance(TimeSpan.FromSeconds(4));
        Assert.Equal(["secret"], reported);

        time.Advance(TimeSpan.FromMinutes(1));
        Assert.Single(reported);
    }
}
