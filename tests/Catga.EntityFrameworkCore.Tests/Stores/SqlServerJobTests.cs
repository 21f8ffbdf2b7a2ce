using Catga.TestKit.Databases;

namespace Catga.EntityFrameworkCore.Tests.Stores;

public sealed class SqlServerJobTests(TestServers servers) : DatabaseJobContract(servers, DatabaseKind.SqlServer);
