namespace MailProxy.Directory.Providers.File;

internal readonly struct UserRecord(UserTable table, int index) : IEquatable<UserRecord>
{
    public DirectoryUser User => table.UserOf(index);

    /// <summary>The user's passwords, at least one. The main password comes before application passwords.</summary>
    public StoredPassword[] Passwords => table.PasswordsOf(index);

    /// <summary>True if the user is disabled. A disabled user cannot log in, but still gets mail.</summary>
    public bool IsDisabled => table.IsDisabled(index);

    /// <summary>See <see cref="PasswordLock.DisablesAccount"/>.</summary>
    public bool IsLocked => Array.Exists(Passwords, static password => password.IsLocked)
        && PasswordLock.DisablesAccount(Array.ConvertAll(Passwords, static password => password.Mark));

    public bool MayActAs(UserRecord other) => table.MayActAs(index, other.Index);

    private int Index => index;

    public bool Equals(UserRecord other) => other.Index == index;

    public override bool Equals(object? obj) => obj is UserRecord other && Equals(other);

    public override int GetHashCode() => index;

    public override string ToString() => User.Name;
}
