using Catga.TestKit.Databases;

namespace Catga.EntityFrameworkCore.Tests.Stores;

public sealed class SqliteJobStoreTests(DatabaseServersFixture servers) : DatabaseJobStoreContractTests(servers, DatabaseKind.Sqlite);
