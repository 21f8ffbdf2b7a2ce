using Catga.TestKit.Databases;

namespace Catga.EntityFrameworkCore.Tests.Stores;

public sealed class PostgresJobTests(TestServers servers) : DatabaseJobContract(servers, DatabaseKind.Postgres);
