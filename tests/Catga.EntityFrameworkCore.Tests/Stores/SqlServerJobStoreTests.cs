using Catga.TestKit.Databases;

namespace Catga.EntityFrameworkCore.Tests.Stores;

public sealed class SqlServerJobStoreTests(DatabaseServersFixture servers) : DatabaseJobStoreContractTests(servers, DatabaseKind.SqlServer);
