namespace MailProxy.Proxy.Sessions;

internal interface ISlowPhaseWatcher
{
    /// <summary>Called once, on the timer's thread, when a phase of a session is slow. The phase has not reached its time limit yet.</summary>
    void PhaseIsSlow();
}
