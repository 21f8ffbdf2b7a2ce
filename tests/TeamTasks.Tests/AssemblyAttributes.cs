// The replicas are processes that measure real time.
[assembly: Trait("Kind", "RealTime")]
