namespace Catga.Cluster.Tests.Fakes;

/// <summary>A leader-only command.</summary>
internal sealed record CloseShop(string Reason) : ICommand<string>;

[LeaderOnly]
internal sealed class CloseShopHandler(CallLog callLog, LeadershipScope leadership, CommandScope commands, Parking parking)
    : IRequestHandler<CloseShop, string>
{
    public async ValueTask<CatgaResult<string>> HandleAsync(CloseShop request, CancellationToken cancellationToken)
    {
        callLog.Write($"close {request.Reason} under {leadership.FencingToken}");
        Assert.NotNull(commands.Current);
        await parking.StopAsync(cancellationToken);
        return "closed";
    }
}

/// <summary>A command that is forwarded to the leader. It can specify its own id.</summary>
internal sealed record PlaceOrder(string Item, Guid MessageId = default) : ICommand<string>, IIdentified;

[ForwardToLeader]
internal sealed class PlaceOrderHandler(CallLog callLog, LeadershipScope leadership, CommandScope commands, Parking parking)
    : IRequestHandler<PlaceOrder, string>
{
    public async ValueTask<CatgaResult<string>> HandleAsync(PlaceOrder request, CancellationToken cancellationToken)
    {
        callLog.Write($"{request.Item} {commands.Current!.CommandId} under {leadership.FencingToken}");
        await parking.StopAsync(cancellationToken);
        return request.Item switch
        {
            "nothing" => CatgaError.NotFound("nothing"),
            "bomb" => throw new InvalidOperationException("A secret of the shop."),
            _ => $"ordered {request.Item}",
        };
    }
}

/// <summary>A command whose handler has both cluster attributes.</summary>
internal sealed record Restock(int Count) : ICommand;

[LeaderOnly]
[ForwardToLeader]
internal sealed class RestockHandler(CallLog callLog, CommandScope commands) : IRequestHandler<Restock, Unit>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Restock request, CancellationToken cancellationToken)
    {
        callLog.Write($"restock {request.Count} {commands.Current!.CommandId}");
        return new(CatgaResult.Success());
    }
}

/// <summary>A command whose handler has no attribute. Tests register its behavior explicitly.</summary>
internal sealed record Greet(string Name) : ICommand<string>;

internal sealed class GreetHandler : IRequestHandler<Greet, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Greet request, CancellationToken cancellationToken) =>
        new($"Hello, {request.Name}!");
}

/// <summary>Blocks handlers until a test releases them.</summary>
internal sealed class Parking
{
    private TaskCompletionSource? _gate;
    private TaskCompletionSource _arrived = new();

    internal Task Arrived => _arrived.Task;

    /// <summary>Whether a blocked handler observes its cancellation token.</summary>
    internal bool HeedsCancellation { get; set; } = true;

    /// <summary>Whether a handler blocks its thread instead of awaiting.</summary>
    internal bool BlocksThread { get; set; }

    internal void Close()
    {
        _arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    internal void Open() => _gate?.TrySetResult();

    internal async Task StopAsync(CancellationToken cancellationToken)
    {
        if (_gate is not { } gate)
            return;
        _arrived.TrySetResult();
        if (BlocksThread)
            ((IAsyncResult)gate.Task).AsyncWaitHandle.WaitOne();
        await gate.Task.WaitAsync(HeedsCancellation ? cancellationToken : CancellationToken.None);
    }
}
