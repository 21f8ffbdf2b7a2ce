using Catga.TestKit.Brokers;

[assembly: AssemblyFixture(typeof(TestBroker))]
