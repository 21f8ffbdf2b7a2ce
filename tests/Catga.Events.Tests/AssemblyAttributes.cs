// The tests start a database server and a broker.
[assembly: Trait("Kind", "Slow")]
[assembly: AssemblyFixture(typeof(Databases))]
