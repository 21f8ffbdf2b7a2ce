using Catga.TestKit.Databases;

namespace Catga.EntityFrameworkCore.Tests.Stores;

public sealed class MariaDbJobTests(TestServers servers) : DatabaseJobContract(servers, DatabaseKind.MariaDb);
