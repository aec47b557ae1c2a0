namespace MailProxy.Transport.Tests.Linux;

public sealed class LinuxRecordFloodTests() : RecordFloodSuite(LinuxTransports.Create);
