namespace MailProxy.Transport.Tests.Linux;

public sealed class LinuxTlsRecordTests() : TlsRecordSuite(LinuxTransports.Create);
