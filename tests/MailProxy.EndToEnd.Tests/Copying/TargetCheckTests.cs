using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Copying;

[Trait(Tier.Name, Tier.Servers)]
public sealed class MaildirCheckTests(MaildirDovecots cluster) : TargetCheckSuite(cluster), IClassFixture<MaildirDovecots>;

[Trait(Tier.Name, Tier.Servers)]
public sealed class MdboxCheckTests(MdboxDovecots cluster) : TargetCheckSuite(cluster), IClassFixture<MdboxDovecots>;
