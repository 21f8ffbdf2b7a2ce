using Catga.Cluster.Locks;
using Catga.Store;

namespace Catga.Cluster.Tests.Store;

public sealed class StoreFencingTests
{
    [Fact]
    public void A_resource_refuses_an_older_token_and_accepts_the_same_one_again()
    {
        FencedResource drawer = new("the drawer");

        Assert.True(drawer.Use(new FencingToken(2), () => 1).IsSuccess);
        Assert.True(drawer.Use(new FencingToken(2), () => 1).IsSuccess);
        Assert.Equal(CatgaErrorCodes.Fenced, drawer.Use(new FencingToken(1), () => 1).Error?.Code);
    }

    [Fact]
    public async Task A_transaction_refuses_an_older_token_and_accepts_the_same_one_again()
    {
        using TestStore store = new();

        await store.Transact(transaction => Check(transaction, token: 2, expected: null));
        await store.Transact(transaction => Check(transaction, token: 2, expected: null));
        await store.Transact(transaction => Check(transaction, token: 1, expected: CatgaErrorCodes.Fenced));
    }

    private static void Check(IStoreTransaction transaction, long token, string? expected) =>
        Assert.Equal(expected, transaction.CheckFence("drawer", new FencingToken(token)).Error?.Code);
}
