namespace MailProxy.Transport.Tests.Linux;

public sealed class LinuxFamilyTests() : FamilySuite(LinuxTransports.Create);

public sealed class LinuxCrlTests() : CrlSuite(LinuxTransports.Create);
