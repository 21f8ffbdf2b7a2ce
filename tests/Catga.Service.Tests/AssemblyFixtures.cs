using Catga.Service.Tests;
using Catga.TestKit.Brokers;

[assembly: AssemblyFixture(typeof(TestDatabaseFixture))]
[assembly: AssemblyFixture(typeof(RabbitMqFixture))]
