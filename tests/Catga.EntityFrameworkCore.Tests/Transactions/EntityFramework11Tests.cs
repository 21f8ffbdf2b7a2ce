using Catga.TestKit.Versions;

namespace Catga.EntityFrameworkCore.Tests.Transactions;

/// <summary>The packages are built against Entity Framework Core 10 and Npgsql 10, and work with version 11 of both.</summary>
public sealed class EntityFramework11Tests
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
        using EntityFramework11TestProgram copy = new();

        string[] passed = await copy.PassAsync(contracts.SelectMany(name => (string[])["-class", $"*.{name}"]));

        Assert.All(contracts, name => Assert.Contains(passed, test => test.Contains(name, StringComparison.Ordinal)));
    }
}
