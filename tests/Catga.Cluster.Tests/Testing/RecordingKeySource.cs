using System.Collections.Concurrent;
using Catga.Inbox;
using Catga.Store;
using Catga.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Testing;

/// <summary>The keys of <see cref="Reader"/>, and its starts on all nodes.</summary>
internal sealed class RecordingKeySource : IKeySource
{
    /// <summary>The keys. Null makes the source fail.</summary>
    public string[]? Keys { get; set; }

    public int MaxKeys { get; set; } = 100;

    /// <summary>Decides by node and key whether a start fails.</summary>
    public Func<string, string, bool> Fails { get; set; } = static (_, _) => false;

    public ConcurrentQueue<Run> Starts { get; } = new();

    public TaskCompletionSource GiveIn { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Run[] Running => [.. Starts.Where(run => !run.Cancelled.IsCancellationRequested)];

    public Run Find(string key) => Running.Single(run => run.Key == key);

    public Task<IEnumerable<string>> ListKeysAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IEnumerable<string>>(Keys ?? throw new IOException("The list is not available."));
}

/// <summary>One start of <see cref="Reader"/>.</summary>
internal sealed record Run(
    string Key, string Node, FencingToken Token, IServiceProvider Services, CancellationToken Cancelled)
{
    private readonly CommandScope _commands = Services.GetRequiredService<CommandScope>();
    private readonly ExecutionContext _flow = ExecutionContext.Capture()!;

    /// <summary>Sends a command as this task would, on any node.</summary>
    public async Task<CatgaResult<T>> SendAsync<T>(TestNode node, ICommand<T> command)
    {
        CommandScope there = node.Services.GetRequiredService<CommandScope>();
        Execution.HandlerContext? context = null;
        ExecutionContext.Run(_flow, _ => context = _commands.Context, state: null);
        there.Context = context!;
        return await node.SendAsync(command, TestContext.Current.CancellationToken);
    }
}

/// <summary>Runs until it is cancelled, unless its key selects another behavior.</summary>
internal sealed class Reader(RecordingKeySource feeds, IClusterCoordinator cluster, IServiceProvider services) : IKeyedTask
{
    public Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken)
    {
        bool fails = feeds.Fails(cluster.NodeId, key);
        feeds.Starts.Enqueue(new(key, cluster.NodeId, fencingToken, services, fails ? new(canceled: true) : cancellationToken));
        return key switch
        {
            _ when fails => throw new IOException("The password is missing."),
            "throws" => throw new IOException("The feed is down."),
            "times-out" => throw new TaskCanceledException(),
            "returns" => Task.CompletedTask,
            "stubborn" when !feeds.GiveIn.Task.IsCompleted => feeds.GiveIn.Task,
            _ => new TaskCompletionSource().Task.WaitAsync(cancellationToken),
        };
    }
}

/// <summary>The response is the number of quotes so far.</summary>
internal sealed record CountQuote(Guid MessageId) : ICommand<int>, IIdentified;

[ForwardToLeader]
[Transactional]
[HandledOnce]
internal sealed class CountQuoteHandler(IStoreTransaction store) : IRequestHandler<CountQuote, int>
{
    public ValueTask<CatgaResult<int>> HandleAsync(CountQuote request, CancellationToken cancellationToken)
    {
        store.Put("quotes", store.Get<int>("quotes") + 1);
        return new(store.Get<int>("quotes"));
    }
}
