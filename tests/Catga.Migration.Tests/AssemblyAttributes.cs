// The tests start a database server and brokers.
[assembly: Trait("Kind", "Slow")]
