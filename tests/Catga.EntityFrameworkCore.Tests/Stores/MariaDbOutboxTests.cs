using Catga.EntityFrameworkCore.Tests.Databases;
using Catga.Outbox;
using Catga.TestKit.Databases;
using Catga.Tests.Outbox;

namespace Catga.EntityFrameworkCore.Tests.Stores;

[Trait("Suite", "Full")]
public sealed class MariaDbOutboxTests(DatabaseServersFixture servers)
    : OutboxStoreContractTests(clock => DatabaseTestApplication.Create(servers, DatabaseKind.MariaDb, clock).Get<IOutboxStore>());
