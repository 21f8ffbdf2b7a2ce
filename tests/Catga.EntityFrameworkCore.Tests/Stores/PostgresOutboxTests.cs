using Catga.EntityFrameworkCore.Tests.Databases;
using Catga.Outbox;
using Catga.TestKit.Databases;
using Catga.Tests.Outbox;

namespace Catga.EntityFrameworkCore.Tests.Stores;

[Trait("Suite", "Full")]
public sealed class PostgresOutboxTests(TestServers servers)
    : OutboxStoreContract(clock => TestDatabase.Create(servers, DatabaseKind.Postgres, clock).Get<IOutboxStore>());
