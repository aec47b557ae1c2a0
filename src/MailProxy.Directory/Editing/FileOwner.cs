namespace MailProxy.Directory.Editing;

/// <summary>The user and group that own a file. .NET has no API for them, so this type calls the Linux API directly.</summary>
public readonly record struct FileOwner(uint User, uint Group)
{
    // Constants of the system call statx(2), which are the same on all architectures.
    private const int CurrentFolder = -100;
    private const uint UserAndGroup = 0x8 | 0x10;
    private const int BufferOctets = 256;
    private const int UserAt = 20;
    private const int GroupAt = 24;

    /// <summary>Returns the owner of a file or folder, or null if the owner cannot be found out.</summary>
    public static FileOwner? Of(string path)
    {
        var buffer = new byte[BufferOctets];
        return OperatingSystem.IsLinux() && Status(CurrentFolder, path, 0, UserAndGroup, buffer) == 0
            ? new FileOwner(Read(buffer, UserAt), Read(buffer, GroupAt))
            : null;
    }

    /// <summary>Makes this user and group the owners of a file. Returns false if the process has no right to change the file's owners.</summary>
    public bool TryOwn(string path) => Of(path) == this || Change(path, User, Group) == 0;

    /// <summary>The same, but a symbolic link is not followed.</summary>
    public bool TryOwnEntry(string path) => ChangeEntry(path, User, Group) == 0;

    /// <summary>Gives a file this group, but does not change its user. Returns false if the process has no right to change the file's group.</summary>
    public bool TryOwnByGroup(string path) => Change(path, uint.MaxValue, Group) == 0;

    private static uint Read(byte[] buffer, int at) =>
        BitConverter.IsLittleEndian ? BinaryPrimitives.ReadUInt32LittleEndian(buffer.AsSpan(at)) : BinaryPrimitives.ReadUInt32BigEndian(buffer.AsSpan(at));

    [DllImport("libc", EntryPoint = "statx", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Status(int folder, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags, uint mask, byte[] buffer);

    [DllImport("libc", EntryPoint = "chown", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Change([MarshalAs(UnmanagedType.LPUTF8Str)] string path, uint user, uint group);

    [DllImport("libc", EntryPoint = "lchown", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int ChangeEntry([MarshalAs(UnmanagedType.LPUTF8Str)] string path, uint user, uint group);
}
