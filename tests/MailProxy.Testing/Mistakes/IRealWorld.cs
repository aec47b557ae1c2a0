namespace MailProxy.Testing.Mistakes;

/// <summary>The faults that only real servers have. Each returns false if there is nothing to which it applies.</summary>
public interface IRealWorld : IWorld
{
    /// <summary>True from the stall of a connection until it wakes.</summary>
    bool HasStall { get; }

    /// <summary>Removes or cuts a message file, or restarts the store without its key or a plugin.</summary>
    Task<bool> DamageAsync(string store, Step step);

    /// <summary>Copies the user's files, as an operator does with rsync before a migration.</summary>
    Task<bool> CopyHomeAsync(string user, string from, string to);

    /// <summary>Lets a connection of the next command stall, at a moment from 0 to 99.</summary>
    void PrepareStall(Service service, int moment);

    /// <summary>Returns false if the command has ended before that moment.</summary>
    Task<bool> AwaitStallAsync(ICommand command);

    /// <summary>Lets the stalled connections go on, and waits for their end.</summary>
    Task WakeAsync();

    /// <summary>Cuts the first server of a store with a replica off the network, or connects it again.</summary>
    void SetReachable(string store, bool isReachable);

    /// <summary>Merges the two servers of a store. Returns false if that has failed.</summary>
    Task<bool> ReplicateAsync(string store);
}
