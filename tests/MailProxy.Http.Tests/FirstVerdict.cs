using MailProxy.Directory;

namespace MailProxy.Http.Tests;

/// <summary>Keeps the first verdict on a password that the directory has left to the store.</summary>
internal sealed class FirstVerdict : IPendingVerdict
{
    public TaskCompletionSource<bool?> IsRight { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Accepted() => IsRight.TrySetResult(true);

    public void Refused() => IsRight.TrySetResult(false);

    public void Abandoned() => IsRight.TrySetResult(false);

    public void Dispose() => IsRight.TrySetResult(null);
}
