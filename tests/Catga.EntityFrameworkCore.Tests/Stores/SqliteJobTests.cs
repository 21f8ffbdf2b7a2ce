using Catga.TestKit.Databases;

namespace Catga.EntityFrameworkCore.Tests.Stores;

public sealed class SqliteJobTests(TestServers servers) : DatabaseJobContract(servers, DatabaseKind.Sqlite);
