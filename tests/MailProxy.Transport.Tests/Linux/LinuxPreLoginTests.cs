namespace MailProxy.Transport.Tests.Linux;

public sealed class LinuxPreLoginTests() : PreLoginSuite(LinuxTransports.Create);
