using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Testing.Mistakes;

namespace MailProxy.EndToEnd.Tests.Mistakes;

/// <summary>A command in its own process. The seed gives its moments only roughly.</summary>
/// <param name="tellsSteps">True if it prints a line for each step.</param>
/// <param name="hasLock">Tells when it has begun its work. A moment before that would hit only the start of .NET.</param>
/// <param name="whileWaiting">Is called again and again while the test waits for the command.</param>
internal sealed class RealCommand(
    MailProxyProcess process, bool tellsSteps, Func<Task<bool>> hasLock, Action whileWaiting) : ICommand
{
    private const int StepsOfMove = 7;

    public bool HasExited => process.HasExited;

    private int Lines => process.StandardOutput.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length;

    public async Task<bool> RunToAsync(int moment)
    {
        if (tellsSteps)
        {
            var (step, rest) = Math.DivRem(moment * StepsOfMove, 100);
            await Eventually.TrueAsync(() => process.HasExited || Lines > step, () => process.Output, whileWaiting, 15);
            await Pace.PauseAsync(rest);
        }
        else
        {
            await Eventually.TrueAsync(
                async () => process.HasExited || await hasLock(), () => process.Output, whileWaiting, everyMilliseconds: 50);
            await Pace.PauseAsync(moment * moment / 8);
        }

        return Send(Signals.Stop);
    }

    public async Task<bool> RunToNextStepAsync()
    {
        var lines = Lines;
        Send(Signals.Continue);
        await Eventually.TrueAsync(
            () => process.HasExited || (tellsSteps && Lines > lines), () => process.Output, whileWaiting, 15);
        return Send(Signals.Stop);
    }

    public async Task<(int Exit, string Output)> RunToEndAsync()
    {
        Send(Signals.Continue);
        await Eventually.TrueAsync(() => process.HasExited, () => process.Output, whileWaiting, 50, TimeSpan.FromMinutes(5));
        return (await process.ExitAsync(), process.Output);
    }

    public async Task<string> KillAsync()
    {
        await process.KillAsync();
        return process.Output;
    }

    private bool Send(int signal) => !process.HasExited && Signals.TrySend(process.Id, signal);
}
