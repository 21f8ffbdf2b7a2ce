using Catga.Cluster.Commands;
using Catga.Inbox;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Receiving;

/// <summary>Handles commands of a bus in an application that has no cluster.</summary>
/// <remarks>A transaction records the id of the command together with the changes of its handler.</remarks>
internal sealed class LocalCommandReceiver(
    IMessageRegistry registry, IServiceScopeFactory scopes, CommandScope commands, TimeProvider clock)
    : ICommandReceiver
{
    public async ValueTask<CatgaResult<TResponse>> ReceiveAsync<TResponse>(
        IRequest<TResponse> command, CommandContext context, CancellationToken cancellationToken = default)
    {
        Type type = command.GetType();
        InboxKey key = new(registry.GetName(type), context.CommandId) { Caller = context.Caller };
        RunningCommand running = new()
        {
            Context = context,
            MessageType = type,
            Recording = new(key, Since: 0, MayHaveRun: false, context.IsFirst),
            Scope = commands,
        };
        AsyncServiceScope scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            ISender sender = scope.ServiceProvider.GetRequiredService<ISender>();
            return await TimeLimit.ApplyAsync(
                context.Timeout,
                clock,
                limited => running.RunAsync(
                    static (state, token) => state.sender.SendAsync(state.command, token), (sender, command), limited),
                cancellationToken).ConfigureAwait(false);
        }
    }
}
