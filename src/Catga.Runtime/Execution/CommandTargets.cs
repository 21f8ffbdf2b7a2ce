using System.Collections.Frozen;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Inbox;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Execution;

/// <summary>The requests that have a handler in this process. No other node, bus or job can send others.</summary>
internal sealed class CommandTargets
{
    private readonly FrozenDictionary<string, CommandTarget> _targetsByName;
    private readonly ILookup<string, CommandTarget> _byFormerName;
    private readonly FrozenDictionary<Type, CommandTarget> _targetsByType;
    private readonly IEventTargets? _events;

    public CommandTargets(IRequestRegistry requests, IEventTargets? events = null)
    {
        _events = events;
        Collector collector = new();
        requests.Accept(collector);
        _targetsByName = collector.Targets.ToFrozenDictionary(StringComparer.Ordinal);
        _targetsByType = collector.Targets.Values.ToFrozenDictionary(target => target.Type);
        _byFormerName = All.SelectMany(target => target.FormerNames, (target, name) => (target, name))
            .ToLookup(each => each.name, each => each.target, StringComparer.Ordinal);
    }

    internal IEnumerable<CommandTarget> All => _targetsByName.Values;

    /// <summary>Finds a request by its name, or by a former one.</summary>
    internal CommandTarget? Find(string name) =>
        _targetsByName.GetValueOrDefault(name) ?? _byFormerName[name].FirstOrDefault();

    /// <summary>Finds a request or a single event handler.</summary>
    internal CommandTarget? FindForwarded(string name) => Find(name) ?? _events?.Find(name);

    internal CommandTarget? Find(Type type) => _targetsByType.GetValueOrDefault(type);

    private sealed class Collector : IRequestVisitor
    {
        internal Dictionary<string, CommandTarget> Targets { get; } = new(StringComparer.Ordinal);

        public void Visit<TRequest, TResponse>(string name, IReadOnlyList<Type> behaviors)
            where TRequest : IRequest<TResponse> =>
            Visit<TRequest, TResponse>(name, typeof(IRequestHandler<TRequest, TResponse>), behaviors);

        public void Visit<TRequest, TResponse>(string name, Type handler, IReadOnlyList<Type> behaviors)
            where TRequest : IRequest<TResponse> =>
            Targets[name] = new Target<TRequest, TResponse>(name, handler)
            {
                FormerNames = MessageNames.FormerOf(typeof(TRequest)),
                NeedsOwner = HasBehavior(behaviors, typeof(ForwardToOwnerBehavior<,>)),
                NeedsLeader = !HasBehavior(behaviors, typeof(ForwardToOwnerBehavior<,>))
                    && (behaviors.Contains(typeof(ForwardToLeaderBehavior<TRequest, TResponse>))
                        || behaviors.Contains(typeof(LeaderOnlyBehavior<TRequest, TResponse>))),
                IsTransactional = behaviors.Contains(typeof(TransactionalBehavior<TRequest, TResponse>)),
                IsHandledOnce = HasBehavior(behaviors, typeof(InboxBehavior<,>)),
            };

        private static bool HasBehavior(IReadOnlyList<Type> behaviors, Type definition) =>
            behaviors.Any(behavior => behavior.IsGenericType && behavior.GetGenericTypeDefinition() == definition);
    }

    private sealed record Target<TRequest, TResponse>(string Name, Type HandlerType)
        : CommandTarget(Name, typeof(TRequest), typeof(TResponse), HandlerType)
        where TRequest : IRequest<TResponse>
    {
        internal override async ValueTask<CatgaResult<object?>> SendAsync(
            IServiceProvider scope, object command, CancellationToken cancellationToken)
        {
            CatgaResult<TResponse> result = await scope.GetRequiredService<ISender>()
                .SendAsync<TRequest, TResponse>((TRequest)command, cancellationToken).ConfigureAwait(false);

            // A caller on another node gets a failed result type unchanged. A queue or a bus needs only the error.
            return result.IsSuccess && scope.GetService<CommandScope>()?.Context.IsDelivery != true
                ? CatgaResult<object?>.Success(result.Value)
                : Box(result);
        }

        internal override async ValueTask<CatgaResult<object?>> SubmitAsync(
            ICommandReceiver receiver, object command, CommandContext context, CancellationToken cancellationToken) =>
            Box(await receiver.ReceiveAsync((IRequest<TResponse>)command, context, cancellationToken)
                .ConfigureAwait(false));

        internal override CatgaError? FindError(CatgaResult<object?> result) =>
            result.Error ?? CatgaResult<TResponse>.Success((TResponse)result.Value!).FindError(typeof(TRequest));

        private static CatgaResult<object?> Box(CatgaResult<TResponse> result) =>
            result.FindError(typeof(TRequest)) ?? CatgaResult<object?>.Success(result.Value);
    }
}

/// <summary>A request that has a handler in this process, with the name that identifies it outside.</summary>
internal abstract record CommandTarget(string Name, Type Type, Type ResponseType, Type HandlerType)
{
    /// <summary>The names under which earlier releases have stored the target, with the oldest first.</summary>
    internal IReadOnlyList<string> FormerNames { get; init; } = [];

    /// <inheritdoc cref="MessageNames.RecordedName"/>
    internal string RecordedName => FormerNames is [var oldest, ..] ? oldest : Name;

    /// <summary>Whether only the leader may run the handler.</summary>
    internal bool NeedsLeader { get; init; }

    /// <summary>Whether only the owner of the request's key may run the handler.</summary>
    internal bool NeedsOwner { get; init; }

    internal bool IsTransactional { get; init; }

    internal bool IsHandledOnce { get; init; }

    internal virtual bool IsEvent => false;

    /// <summary>Whether the request is internal to Catga.</summary>
    internal bool IsInternal => Name.StartsWith("catga.", StringComparison.Ordinal);

    /// <summary>Sends the command through its behaviors to its handler.</summary>
    internal abstract ValueTask<CatgaResult<object?>> SendAsync(
        IServiceProvider scope, object command, CancellationToken cancellationToken);

    /// <summary>Returns the error in a result of <see cref="SendAsync"/>, even if a result type contains it.</summary>
    internal virtual CatgaError? FindError(CatgaResult<object?> result) => result.Error;

    /// <summary>Gives the command to a receiver, which decides where it runs.</summary>
    internal virtual ValueTask<CatgaResult<object?>> SubmitAsync(
        ICommandReceiver receiver, object command, CommandContext context, CancellationToken cancellationToken) =>
        throw new NotSupportedException($"{Name} is not a request.");
}
