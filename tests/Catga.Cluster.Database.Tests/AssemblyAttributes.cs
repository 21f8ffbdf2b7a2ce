// The tests start database servers and etcd.
[assembly: Trait("Kind", "Slow")]
