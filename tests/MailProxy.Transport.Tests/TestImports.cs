using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using MailProxy.Transport.Linux.OpenSsl;

namespace MailProxy.Transport.Tests;

/// <summary>Leads the tests' own calls to the OpenSSL that the transport uses.</summary>
internal static class TestImports
{
    public const string LibSsl = "libssl";

    [ModuleInitializer]
    internal static void Register() =>
        NativeLibrary.SetDllImportResolver(typeof(TestImports).Assembly, (name, _, _) => name == LibSsl ? NativeLibrary.Load(OpenSslFiles.Of(name)) : 0);
}
