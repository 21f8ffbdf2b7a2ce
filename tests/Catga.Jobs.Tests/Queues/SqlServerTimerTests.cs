using Catga.Jobs.Tests.Harness;
using Catga.TestKit.Databases;

namespace Catga.Jobs.Tests.Queues;

[Trait("Suite", "Combinations")]
public sealed class SqlServerTimerTests(DatabaseServersFixture servers) : TimerContractTests(servers, StoreKind.SqlServer);
