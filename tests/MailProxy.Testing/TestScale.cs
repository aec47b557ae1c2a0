namespace MailProxy.Testing;

/// <summary>Long tests run in a short form, unless the environment variable MAILPROXY_SCALE is set.</summary>
public static class TestScale
{
    public static bool IsFull { get; } = Environment.GetEnvironmentVariable("MAILPROXY_SCALE") is not null;

    public static int Pick(int usual, int full) => IsFull ? full : usual;
}
