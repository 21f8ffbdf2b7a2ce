using Catga.TestKit.Scheduling;

// Every test project compiles this file.
[assembly: AssemblyFixture(typeof(SequentialTestProjectFixture))]
[assembly: CollectionBehavior(typeof(RealTimeTestCollectionFactory))]
