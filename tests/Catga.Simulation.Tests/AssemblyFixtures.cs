using Catga.TestKit.Databases;

[assembly: AssemblyFixture(typeof(TestServers))]
