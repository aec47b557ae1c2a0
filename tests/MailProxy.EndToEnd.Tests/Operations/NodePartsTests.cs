using MailProxy.Nodes;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

public sealed class NodePartsTests
{
    private readonly List<string> _steps = [];

    [Fact]
    public async Task Early_parts_start_first_and_all_are_disposed_once_in_reverse()
    {
        var parts = new NodeParts();
        parts.Add(new Part("a", _steps), (part, _) => part.StartAsync());
        parts.Add<Part?>(null, (part, _) => part!.StartAsync());
        parts.Add(new Part("b", _steps), (part, _) => part.StartAsync(), isEarly: true);
        parts.Add(new Part("c", _steps), (part, _) => part.StartAsync());

        await parts.StartAsync(TestContext.Current.CancellationToken);
        await parts.DisposeAsync();
        await parts.DisposeAsync();

        Assert.Equal(["start b", "start a", "start c", "end c", "end b", "end a"], _steps);
    }

    [Fact]
    public async Task Every_part_is_disposed_after_a_failed_start_and_a_failed_end()
    {
        var parts = new NodeParts();
        parts.Add(new Part("a", _steps), (_, _) => Task.FromException(new IOException()));
        parts.AtEnd(() => throw new InvalidOperationException());
        parts.Add(new Part("b", _steps), (part, _) => part.StartAsync());

        await Assert.ThrowsAsync<IOException>(() => parts.StartAsync(TestContext.Current.CancellationToken));
        await Assert.ThrowsAsync<InvalidOperationException>(async () => await parts.DisposeAsync());

        Assert.Equal(["end b", "end a"], _steps);
    }

    private sealed class Part(string name, List<string> steps) : IDisposable
    {
        public Task StartAsync()
        {
            steps.Add($"start {name}");
            return Task.CompletedTask;
        }

        public void Dispose() => steps.Add($"end {name}");
    }
}
