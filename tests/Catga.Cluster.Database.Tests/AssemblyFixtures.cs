using Catga.TestKit.Databases;
using Catga.TestKit.Network;

[assembly: AssemblyFixture(typeof(ReplyDelays))]
[assembly: AssemblyFixture(typeof(SqlServerStandIn.FinalCheck))]
[assembly: AssemblyFixture(typeof(DatabaseServersFixture))]
