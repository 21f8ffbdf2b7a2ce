using Catga.TestKit.Brokers;

[assembly: AssemblyFixture(typeof(RabbitMqFixture))]
