namespace MailProxy.Transport.Tests.Linux;

public sealed class LinuxLastOctetsTests() : LastOctetsSuite(LinuxTransports.Create);
