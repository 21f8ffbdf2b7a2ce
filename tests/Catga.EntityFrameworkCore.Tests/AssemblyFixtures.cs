using Catga.TestKit.Databases;

[assembly: AssemblyFixture(typeof(SqlServerStandIn.FinalCheck))]
[assembly: AssemblyFixture(typeof(DatabaseServersFixture))]
