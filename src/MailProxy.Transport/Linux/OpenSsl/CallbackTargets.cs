namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// Finds the object to which an OpenSSL callback belongs. Each object gets a number, and OpenSSL keeps this number instead of a pointer. The reason is that
/// OpenSSL's context may outlive the object. A stale number is harmless, but a dangling pointer is not.
/// </summary>
internal static class CallbackTargets<T>
    where T : class
{
    private static readonly ConcurrentDictionary<nint, WeakReference<T>> Known = new();
    private static int _last;

    /// <summary>Registers an object and returns its number, which is never 0. The object must remove the number in its finalizer.</summary>
    public static nint Add(T target)
    {
        var number = Interlocked.Increment(ref _last);
        Known[number] = new WeakReference<T>(target);
        return number;
    }

    /// <summary>Returns the object with this number, or null if it is gone.</summary>
    public static T? Find(nint number) => Known.TryGetValue(number, out var reference) && reference.TryGetTarget(out var target) ? target : null;

    public static void Remove(nint number) => Known.TryRemove(number, out _);
}
