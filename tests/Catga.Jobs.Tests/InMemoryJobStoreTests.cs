using Catga.Jobs.Stores;

namespace Catga.Jobs.Tests;

public sealed class InMemoryJobStoreTests : JobStoreContractTests
{
    private protected override IRunStore Store { get; } = new InMemoryJobStore();
}
