using Catga.Service.Tests;
using Catga.TestKit.Brokers;

[assembly: AssemblyFixture(typeof(Databases))]
[assembly: AssemblyFixture(typeof(TestBroker))]
