namespace MailProxy.Transport.Tests.Linux;

public sealed class LinuxHandshakeQueueTests() : HandshakeQueueSuite(mayRing: true);
