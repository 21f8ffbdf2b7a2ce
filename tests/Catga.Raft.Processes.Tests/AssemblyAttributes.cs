// What one test kills and measures must not disturb another one, also if an editor runs the tests.
[assembly: CollectionBehavior(DisableTestParallelization = true)]

// The nodes are processes that measure real time.
[assembly: Trait("Kind", "RealTime")]
