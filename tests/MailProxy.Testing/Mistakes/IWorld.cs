namespace MailProxy.Testing.Mistakes;

/// <summary>The servers on which one order is played. Consul's keys are given without their prefix.</summary>
public interface IWorld : IAsyncDisposable
{
    /// <summary>The users' homes in the directory.</summary>
    IReadOnlyDictionary<string, string> Homes { get; }

    /// <summary>A file with the users' names, for <c>--users</c>.</summary>
    string UserList { get; }

    Task StartAsync();

    Task WriteHomesAsync(IReadOnlyDictionary<string, string> homes);

    Task<IReadOnlyDictionary<string, string>> ReadKeysAsync(string folder);

    /// <param name="value">Null deletes the key.</param>
    Task WriteKeyAsync(string key, string? value);

    /// <summary>Ends the Consul sessions of dead commands. No command runs when this is called.</summary>
    Task EndLocksAsync();

    /// <param name="line">The words after <c>mailproxy</c>.</param>
    ICommand Start(string line);

    /// <summary>Returns true if the store has acknowledged it.</summary>
    /// <param name="deleting">Gets the text of each message or script before the user deletes or replaces it.</param>
    Task<bool> UseAsync(Use use, Action<string> deleting);

    /// <summary>Saves Consul or a store, and returns what puts it back.</summary>
    Task<Func<Task>> SaveAsync(Snapshot snapshot);

    Task EmptyDiskAsync(string store);

    Task PassMonthAsync();

    /// <summary>Finds all mail, without creating a mailbox.</summary>
    Task<IReadOnlyList<Find>> LookAsync();
}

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

/// <summary>What a user or a sender does.</summary>
/// <param name="Store">Where the routes of the user's proxy lead.</param>
/// <param name="Id">For the new message or script, if there is one.</param>
public sealed record Use(Step Step, string Store, string Id)
{
    private static readonly string[] Folders = ["INBOX", "Work", "Lists"];

    public string Folder => Step.Verb is Verb.Deliver or Verb.FetchByPop3 ? "INBOX" : Folders[Step.Choice % Folders.Length];

    public string ScriptName => $"filter{Step.Choice % 2}";

    /// <summary>The messages of the folder that the user reads or deletes.</summary>
    public IEnumerable<T> Choose<T>(IReadOnlyList<T> messages) =>
        messages.Where((_, index) => Step.Verb == Verb.FetchByPop3 || index == Step.Choice / Folders.Length % messages.Count);
}

/// <summary>One copy of a message or script.</summary>
/// <param name="Store">Empty on the operator's machine.</param>
/// <param name="File">The name of the file, if the copy is set aside.</param>
public sealed record Find(string Id, string Store, Way Way, string File = "");

public enum Way
{
    Login,
    Merge, // A reference store has the copy, but refuses the user.
    SetAside,
}
