using System.Collections.Concurrent;
using Catga.Store;
using WorkNode;

namespace Catga.Jobs.Tests.Versions;

/// <summary>Registers handlers for one release of a message. Releases differ in their types, but share names.</summary>
internal static class VersionedMessages
{
    internal static IServiceCollection AddCommand<T>(this IServiceCollection services)
        where T : ICommand => services.AddRequestHandler<T, Unit, CommandRecorder<T>>();

    internal static IServiceCollection AddEvent<T>(this IServiceCollection services)
        where T : INotification => services.AddNotificationHandler<T, EventRecorder<T>>();

    internal static IServiceCollection AddQuestion<T, TReply>(this IServiceCollection services)
        where T : ICommand<TReply> => services.AddRequestHandler<T, TReply, Answerer<T, TReply>>();

    internal static IServiceCollection AddRecording(this IServiceCollection services, Recording recording) =>
        services.AddSingleton(recording).AddRequestHandler<Act, Unit, ActHandler>();

    /// <summary>Runs code in a transaction of a replica. With the replicated store, that replica must lead.</summary>
    internal static async Task ActAsync(this IServiceProvider replica, Action<IServiceProvider> action)
    {
        replica.GetRequiredService<Recording>().Action = action;
        (await replica.SendAsync(new Act())).GetValueOrThrow();
    }

    internal static async Task<CatgaResult<T>> SendAsync<T>(this IServiceProvider replica, IRequest<T> request)
    {
        await using AsyncServiceScope scope = replica.CreateAsyncScope();
        return await scope.ServiceProvider.GetRequiredService<ISender>().SendAsync(request, TestContext.Current.CancellationToken);
    }

    internal static async Task<T?> ReadAsync<T>(this IServiceProvider replica, string key) =>
        (await replica.GetRequiredService<IReplicatedStore>().ReadAsync(cancellationToken: TestContext.Current.CancellationToken)).GetValueOrThrow().Get<T>(key);

    private sealed record Act : ICommand;

    [NotRegistered]
    private sealed class ActHandler(Recording recording, IServiceProvider services) : IRequestHandler<Act, Unit>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(Act request, CancellationToken cancellationToken)
        {
            recording.Action!(services);
            return new(Unit.Value);
        }
    }

    [NotRegistered]
    private sealed class CommandRecorder<T>(Recording recording, IEffects effects) : IRequestHandler<T, Unit>
        where T : ICommand
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(T request, CancellationToken cancellationToken)
        {
            recording.Add(request, effects);
            return new(Unit.Value);
        }
    }

    [NotRegistered]
    [HandlerName("recorder")]
    private sealed class EventRecorder<T>(Recording recording, IEffects effects) : INotificationHandler<T>
        where T : INotification
    {
        public ValueTask HandleAsync(T notification, CancellationToken cancellationToken)
        {
            recording.Add(notification, effects);
            return default;
        }
    }

    [NotRegistered]
    private sealed class Answerer<T, TReply>(Recording recording, IEffects effects) : IRequestHandler<T, TReply>
        where T : ICommand<TReply>
    {
        public ValueTask<CatgaResult<TReply>> HandleAsync(T request, CancellationToken cancellationToken)
        {
            recording.Add(request, effects);
            return new((TReply)recording.Reply!);
        }
    }
}

/// <summary>What the handlers of all replicas have received, and what they do next.</summary>
internal sealed class Recording
{
    internal ConcurrentQueue<object> Received { get; } = [];

    internal object? Reply { get; set; }

    internal Action<IServiceProvider>? Action { get; set; }

    internal void Add(object message, IEffects effects)
    {
        Received.Enqueue(message);
        effects.Add(new(Guid.NewGuid(), message.ToString()!, Replica: "", Began: 0, Ended: 0));
    }
}
