using System.Reflection;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>Chooses between the files of OpenSSL 3 and 4, for the transport and for .NET's own cryptography.</summary>
public static partial class OpenSslFiles
{
    // .NET 10 does not look for OpenSSL 4 by itself. It reads this variable at its first use of cryptography, from the C library's environment.
    private const string DotnetVersion = "DOTNET_OPENSSL_VERSION_OVERRIDE";

    // In the order in which .NET would take them.
    private static readonly string[] Versions = Environment.GetEnvironmentVariable(DotnetVersion) == "4" ? ["4", "3"] : ["3", "4"];

    private static readonly string Version = Array.Find(Versions, version => NativeLibrary.TryLoad($"{LibSsl.Name}.so.{version}", out _)) ?? "3";

    static OpenSslFiles() => NativeLibrary.SetDllImportResolver(typeof(OpenSslFiles).Assembly, Resolve);

    /// <summary>Makes .NET use the same OpenSSL as the transport. Call it before any use of cryptography, while the program has one thread.</summary>
    public static void TellDotnet()
    {
        if (OperatingSystem.IsLinux() && Version == "4")
        {
            _ = SetEnvironmentVariable(DotnetVersion, Version, overwrites: 1);
        }
    }

    /// <summary>Returns a library's file name, such as <c>libssl.so.3</c>.</summary>
    internal static string Of(string library) => $"{library}.so.{Version}";

    /// <summary>Makes the imports of <see cref="LibSsl"/> and <see cref="LibCrypto"/> lead to these files.</summary>
    internal static void ResolveImports() => RuntimeHelpers.RunClassConstructor(typeof(OpenSslFiles).TypeHandle);

    private static nint Resolve(string name, Assembly assembly, DllImportSearchPath? path) =>
        name is LibSsl.Name or LibCrypto.Name ? NativeLibrary.Load(Of(name)) : 0;

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetEnvironmentVariable(string name, string value, int overwrites);
}
