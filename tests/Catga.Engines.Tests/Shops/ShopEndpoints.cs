using Catga.Cluster;
using Microsoft.AspNetCore.Builder;

namespace Catga.Engines.Tests.Shops;

/// <summary>The endpoints through which a client sends commands and takes locks.</summary>
internal static class ShopEndpoints
{
    public static void Map(WebApplication application)
    {
        application.MapPost("/{customer}/orders/{item}", PlaceAsync);
        application.MapPost("/{customer}/list", async (string customer, IMediator mediator) =>
        {
            CatgaResult<string> orders = await mediator.SendAsync(new ListOrders(customer));
            return orders.IsSuccess ? orders.Value : $"{orders.Error}";
        });
        application.MapPost("/{customer}/lock", LockAsync);
    }

    private static async Task<string> PlaceAsync(string customer, string item, int? letters, IMediator mediator)
    {
        CatgaResult<Receipt> result =
            await mediator.SendAsync(new PlaceOrder(customer, item, new('n', letters ?? 0), letters ?? 0));
        return result.TryGetValue(out Receipt? receipt, out CatgaError? error)
            ? $"{receipt.Item} for {receipt.User ?? "nobody"}, {receipt.NoteLetters} and {receipt.Text.Length} letters"
            : $"{error.Code}: {error.Message}";
    }

    private static async Task<string> LockAsync(string customer, IClusterCoordinator coordinator)
    {
        TimeSpan patience = TimeSpan.FromSeconds(20);
        DistributedLock? first = await coordinator.Locks.TryAcquireAsync(customer, patience);
        if (first is null)
            return "no lock";

        await using DistributedLock? rival = await coordinator.Locks.TryAcquireAsync(customer, TimeSpan.Zero);
        await first.DisposeAsync();
        await using DistributedLock? second = await coordinator.Locks.TryAcquireAsync(customer, patience);
        return $"rival refused: {rival is null}, token rises: {second?.FencingToken.Value > first.FencingToken.Value}";
    }
}
