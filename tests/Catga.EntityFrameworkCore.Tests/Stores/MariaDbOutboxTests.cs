using Catga.EntityFrameworkCore.Tests.Databases;
using Catga.Outbox;
using Catga.TestKit.Databases;
using Catga.Tests.Outbox;

namespace Catga.EntityFrameworkCore.Tests.Stores;

[Trait("Suite", "Full")]
public sealed class MariaDbOutboxTests(TestServers servers)
    : OutboxStoreContract(clock => TestDatabase.Create(servers, DatabaseKind.MariaDb, clock).Get<IOutboxStore>());
