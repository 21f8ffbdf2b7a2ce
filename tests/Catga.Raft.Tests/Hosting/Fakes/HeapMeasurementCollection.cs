namespace Catga.Raft.Tests.Hosting.Fakes;

/// <summary>The collection of tests that measure the heap. They run last, because all tests share the heap.</summary>
[CollectionDefinition(nameof(HeapMeasurementCollection), DisableParallelization = true)]
public sealed class HeapMeasurementCollection;
