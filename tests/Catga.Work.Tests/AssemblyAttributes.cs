// The tests start database servers.
[assembly: Trait("Kind", "Slow")]
