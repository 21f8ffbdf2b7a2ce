using Catga.TestKit.Databases;

namespace Catga.EntityFrameworkCore.Tests.Stores;

[Trait("Suite", "Full")]
public sealed class MariaDbJobTests(TestServers servers) : DatabaseJobContract(servers, DatabaseKind.MariaDb);
