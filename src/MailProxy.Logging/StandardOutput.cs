using Serilog.Formatting;

namespace MailProxy.Logging;

/// <summary>
/// Writes to a standard output that is a pipe, a socket or a file on a POSIX system. Uses system calls, because .NET's console stream hides the error of a
/// closed pipe.
/// </summary>
internal sealed class StandardOutput : ILogOutput, IDisposable
{
    private const int Descriptor = 1;
    private const int Interrupted = 4;
    private const short Writable = 4;

    // The error EAGAIN: a pipe in non-blocking mode is full.
    private static readonly int WouldWait = OperatingSystem.IsLinux() ? 11 : 35;

    private readonly MemoryStream _octets = new();
    private readonly StreamWriter _text;
    private readonly ITextFormatter _formatter;
    private int _written;

    public StandardOutput(ITextFormatter formatter)
    {
        _formatter = formatter;
        _text = new StreamWriter(_octets, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false));
    }

    public void Add(LogEvent line) => _formatter.Format(line, _text);

    public string? Flush()
    {
        _text.Flush();
        while (_written < _octets.Length)
        {
            var rest = _octets.GetBuffer().AsSpan(_written, (int)_octets.Length - _written);
            var count = Write(Descriptor, ref MemoryMarshal.GetReference(rest), rest.Length);
            if (count >= 0)
            {
                _written += (int)count;
                continue;
            }

            var error = Marshal.GetLastPInvokeError();
            if (error == WouldWait)
            {
                var output = new Polled { Descriptor = Descriptor, Events = Writable };
                _ = Poll(ref output, 1, -1);
            }
            else if (error != Interrupted)
            {
                return $"standard output: {Marshal.GetPInvokeErrorMessage(error)}";
            }
        }

        _octets.SetLength(0);
        _written = 0;
        return null;
    }

    public void Dispose() => _text.Dispose();

    [DllImport("libc", EntryPoint = "write", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern nint Write(int descriptor, ref byte octets, nint count);

    [DllImport("libc", EntryPoint = "poll", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Poll(ref Polled descriptors, nuint count, int milliseconds);

    // The struct pollfd of poll(2).
    private struct Polled
    {
        public int Descriptor;
        public short Events;
        public short Happened;
    }
}
