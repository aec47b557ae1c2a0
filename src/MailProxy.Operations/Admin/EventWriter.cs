namespace MailProxy.Operations.Admin;

/// <summary>The standard output or error of a command that runs for a client. Each line becomes an event of the answer.</summary>
internal sealed class EventWriter(Action<string> send) : TextWriter(CultureInfo.InvariantCulture)
{
    private readonly Lock _gate = new();
    private readonly StringBuilder _line = new();

    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(char value) => Write(value.ToString());

    public override void Write(string? value)
    {
        lock (_gate)
        {
            _line.Append(value);
            if (value?.Contains('\n', StringComparison.Ordinal) == true)
            {
                Flush();
            }
        }
    }

    public override void Flush()
    {
        lock (_gate)
        {
            if (_line.Length > 0)
            {
                send(_line.ToString());
                _line.Clear();
            }
        }
    }
}
