using Catga.TestKit.Scheduling;

// Every test project compiles this file.
[assembly: AssemblyFixture(typeof(OneProjectAtATime))]
[assembly: CollectionBehavior(typeof(RealTimeCollections))]
