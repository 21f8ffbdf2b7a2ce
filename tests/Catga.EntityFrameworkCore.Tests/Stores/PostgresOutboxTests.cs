using Catga.EntityFrameworkCore.Tests.Databases;
using Catga.Outbox;
using Catga.TestKit.Databases;
using Catga.Tests.Outbox;

namespace Catga.EntityFrameworkCore.Tests.Stores;

[Trait("Suite", "Full")]
public sealed class PostgresOutboxTests(DatabaseServersFixture servers)
    : OutboxStoreContractTests(clock => DatabaseTestApplication.Create(servers, DatabaseKind.Postgres, clock).Get<IOutboxStore>());
