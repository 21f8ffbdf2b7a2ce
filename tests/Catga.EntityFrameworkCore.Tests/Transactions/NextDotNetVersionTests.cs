using Catga.TestKit.Versions;

namespace Catga.EntityFrameworkCore.Tests.Transactions;

/// <summary>The packages allow the next major versions of .NET and Entity Framework Core.</summary>
public sealed class NextDotNetVersionTests
{
    [Fact]
    [Trait("Suite", "Full")]
    public async Task The_contracts_of_transactions_and_stores_hold_on_version_11()
    {
        string[] contracts =
        [
            "SqliteTransactionTests", "DomainEventTests", "ForwardedCommandStoredReplyTests", "ReceivedCommandDeduplicationTests",
            "SaveChangesTests", "SqliteInboxTests", "SqliteOutboxTests", "SqliteJobStoreTests",
        ];
        using NextDotNetTestProgram next = await NextDotNetTestProgram.CreateAsync();

        string[] passed = await next.PassAsync(contracts.SelectMany(name => (string[])["-class", $"*.{name}"]));

        Assert.All(contracts, name => Assert.Contains(passed, test => test.Contains(name, StringComparison.Ordinal)));
    }
}
