using System.Runtime.ExceptionServices;
using Catga.Execution;
using Catga.Messaging;
using Catga.Redelivery;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Receiving;

/// <summary>Runs the commands that are submitted to an application without a cluster.</summary>
internal sealed class LocalCommandReceiver(
    CommandTargets targets,
    CommandExecutor executor,
    MessageSerializer serializer,
    ILogger<LocalCommandReceiver>? logger = null)
    : ICommandReceiver
{
    public async ValueTask<CatgaResult<TResponse>> ReceiveAsync<TResponse>(
        IRequest<TResponse> command, CommandContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(context);
        context = CommandContext.CheckHeaders(context);
        CommandTarget target = targets.Find(command.GetType()) ?? throw new MissingHandlerException(command.GetType());
        ReadOnlyMemory<byte> content = context.Envelope?.Payload ?? serializer.Serialize(command);
        CommandOutcome<TResponse> outcome = await executor.ExecuteAsync(
            new(target, context, content) { History = ReplyLookupRange.Whole },
            (services, token) => services.GetRequiredService<ISender>().SendAsync(command, token),
            cancellationToken).ConfigureAwait(false);

        // A bus logs the exception itself, and uses its type to decide whether a retry can succeed.
        if (outcome.Exception is { } failure && context.Envelope is not null)
            ExceptionDispatchInfo.Throw(failure);
        if (outcome.Exception is not null && logger is not null)
            ClusterLog.HandlerFailed(logger, outcome.Exception, target.Name, context.CommandId);
        return outcome.Result;
    }
}
