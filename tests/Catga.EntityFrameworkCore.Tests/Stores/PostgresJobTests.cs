using Catga.TestKit.Databases;

namespace Catga.EntityFrameworkCore.Tests.Stores;

[Trait("Suite", "Full")]
public sealed class PostgresJobTests(TestServers servers) : DatabaseJobContract(servers, DatabaseKind.Postgres);
