using System.Globalization;
using System.Text.Json.Serialization;
using Catga.Cluster.Tests.Fakes;
using Catga.Store;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Store;

/// <summary>A command with a transaction, but without an inbox and without its own id.</summary>
internal sealed record Sell(string Sku) : ICommand<string>
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Note { get; init; }
}

internal static class SellCommandRegistration
{
    internal static IServiceCollection AddSales(this IServiceCollection services) =>
        services
            .AddRequestHandler<Sell, string, SellHandler>()
            .AddPipelineBehavior<Sell, string, TransactionalBehavior<Sell, string>>(BehaviorOrder.Transaction);
}

[NotRegistered]
internal sealed class SellHandler(IStoreTransaction transaction, CallLog? callLog = null, Parking? parking = null)
    : IRequestHandler<Sell, string>
{
    public async ValueTask<CatgaResult<string>> HandleAsync(Sell request, CancellationToken cancellationToken)
    {
        callLog?.Write($"sell {request.Sku}");
        if (request.Sku == "nothing")
            return CatgaError.NotFound("nothing");
        _ = transaction.TryGet(request.Sku, out string? sold);
        int count = int.Parse(sold ?? "0", CultureInfo.InvariantCulture) + 1;
        transaction.Put(request.Sku, $"{count}");
        if (parking is not null && request.Sku.StartsWith("slow", StringComparison.Ordinal))
            await parking.StopAsync(cancellationToken);
        return $"sold {count}";
    }
}

/// <summary>Blocks a command after its transaction has committed and before the caller gets the result.</summary>
internal sealed class ParkBehindCommit<TRequest, TResponse>(Parking parking) : IPipelineBehavior<TRequest, TResponse>
    where TRequest : IRequest<TResponse>
{
    internal const int Order = (BehaviorOrder.LeaderOnly + BehaviorOrder.Transaction) / 2;

    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        CatgaResult<TResponse> result = await next.InvokeAsync(request, cancellationToken);
        await parking.StopAsync(cancellationToken);
        return result;
    }
}
