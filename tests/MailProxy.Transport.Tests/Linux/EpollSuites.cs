namespace MailProxy.Transport.Tests.Linux;

public sealed class EpollConnectionTests() : ConnectionSuite(LinuxTransports.CreateEpoll);

public sealed class EpollSpliceTests() : SpliceSuite(LinuxTransports.CreateEpoll);

public sealed class EpollBoundaryTests() : BoundarySuite(LinuxTransports.CreateEpoll);

public sealed class EpollReceiveTests() : ReceiveSuite(LinuxTransports.CreateEpoll);

public sealed class EpollPrefaceTests() : PrefaceSuite(LinuxTransports.CreateEpoll);

public sealed class EpollServerTests() : ConnectionServerSuite(LinuxTransports.CreateEpoll);

public sealed class EpollLimitTests() : ConnectionLimitSuite(LinuxTransports.CreateEpoll);

public sealed class EpollTlsTests() : TlsSuite(LinuxTransports.CreateEpoll);

public sealed class EpollTlsPeerTests() : TlsPeerSuite(LinuxTransports.CreateEpoll);

public sealed class EpollTlsReasonTests() : TlsReasonSuite(LinuxTransports.CreateEpoll);

public sealed class EpollTlsRecordTests() : TlsRecordSuite(LinuxTransports.CreateEpoll);

public sealed class EpollResetTests() : ResetSuite(LinuxTransports.CreateEpoll);

public sealed class EpollFamilyTests() : FamilySuite(LinuxTransports.CreateEpoll);

public sealed class EpollHandshakeQueueTests() : HandshakeQueueSuite(mayRing: false);

public sealed class EpollRecordFloodTests() : RecordFloodSuite(LinuxTransports.CreateEpoll);

public sealed class EpollLastOctetsTests() : LastOctetsSuite(LinuxTransports.CreateEpoll);

public sealed class EpollLateResetTests() : LateResetSuite(mayRing: false);

public sealed class EpollCrlTests() : CrlSuite(LinuxTransports.CreateEpoll);

public sealed class EpollPreLoginTests() : PreLoginSuite(LinuxTransports.CreateEpoll);
