using Xunit;

namespace MailProxy.EndToEnd.Tests.Copying;

public sealed class MaildirCheckTests(MaildirDovecots cluster) : TargetCheckSuite(cluster), IClassFixture<MaildirDovecots>;

public sealed class MdboxCheckTests(MdboxDovecots cluster) : TargetCheckSuite(cluster), IClassFixture<MdboxDovecots>;
