namespace MailProxy.Commands;

/// <summary>Turns Ctrl-C and SIGTERM into cancellations, as <see cref="Interruption"/> says. After the last, a further signal ends the process.</summary>
internal sealed class Interrupts : IDisposable
{
    private readonly CancellationTokenSource _first = new();
    private readonly CancellationTokenSource _second = new();
    private readonly PosixSignalRegistration[] _registrations;

    public Interrupts(Interruption interruption, TextWriter? remarks)
    {
        _registrations = interruption == Interruption.EndsProcess
            ? [] : [PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal), PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal)];

        void OnSignal(PosixSignalContext context)
        {
            var finishesMoves = interruption == Interruption.FinishesMoves;
            var next = finishesMoves && _first.IsCancellationRequested ? _second : _first;
            context.Cancel = !next.IsCancellationRequested;
            if (finishesMoves && next == _first)
            {
                remarks?.WriteLine("Interrupted: finishing the moves under way. Press Ctrl-C again to leave them where they are.");
            }

            next.Cancel();
        }
    }

    public CancellationToken First => _first.Token;

    public CancellationToken Second => _second.Token;

    public void Dispose()
    {
        Array.ForEach(_registrations, registration => registration.Dispose());
        _first.Dispose();
        _second.Dispose();
    }
}
