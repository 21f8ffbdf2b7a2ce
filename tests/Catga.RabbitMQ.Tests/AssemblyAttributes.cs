// The tests start a broker.
[assembly: Trait("Kind", "Slow")]
