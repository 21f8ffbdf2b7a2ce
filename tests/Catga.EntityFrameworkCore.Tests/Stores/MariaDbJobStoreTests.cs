using Catga.TestKit.Databases;

namespace Catga.EntityFrameworkCore.Tests.Stores;

[Trait("Suite", "Full")]
public sealed class MariaDbJobStoreTests(DatabaseServersFixture servers) : DatabaseJobStoreContractTests(servers, DatabaseKind.MariaDb);
