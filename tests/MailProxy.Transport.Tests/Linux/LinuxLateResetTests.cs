namespace MailProxy.Transport.Tests.Linux;

public sealed class LinuxLateResetTests() : LateResetSuite(mayRing: true);
