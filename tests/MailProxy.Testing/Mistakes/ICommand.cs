namespace MailProxy.Testing.Mistakes;

/// <summary>A running command.</summary>
public interface ICommand
{
    /// <summary>Lets it run up to a moment from 0 to 99, and freezes it. Returns false if it has ended earlier.</summary>
    Task<bool> RunToAsync(int moment);

    /// <summary>The same, until a move reports its next step.</summary>
    Task<bool> RunToNextStepAsync();

    Task<(int Exit, string Output)> RunToEndAsync();

    /// <summary>Returns what it has printed.</summary>
    Task<string> KillAsync();
}
