using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.Locks;
using Catga.Dispatch;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>Carries the messages of one node as JSON, and delays, loses and duplicates them.</summary>
internal sealed class KeyOwnerSimulatedNetwork(KeyOwnerScenario scenario, KeyOwnerSimulatedNode sender) : ICommandTransport
{
    private static readonly string Lookup = MessageNames.Of(typeof(FindHolder));

    private SimulationContext World => scenario.World;

    public async Task<ForwardedCommandResponse> SendAsync(
        string endpoint, ForwardedCommand command, TimeSpan limit, CancellationToken cancellationToken)
    {
        if (command.Message == Lookup)
            scenario.Lookups++;
        if (command is { Owner: not null, RecordedSince: null, BegunTerm: not null })
            scenario.Tally.Add(KeyOwnerCoverageCounter.QuestionsToWitnesses);

        // A request in flight still arrives after its sender has stopped waiting.
        Task<ForwardedCommandResponse> exchange = ExchangeAsync(scenario.Alive.FirstOrDefault(node => node.Endpoint == endpoint), command);
        await ((Task)exchange).WaitAsync(limit, sender.Clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return exchange.IsCompleted
            ? await exchange
            : ForwardedCommandResponse.Missing(command, $"{endpoint} did not respond in time.", mayHaveRun: true, isLate: true);
    }

    private static T Copy<T>(T message, JsonTypeInfo<T> contract) =>
        JsonSerializer.Deserialize(JsonSerializer.SerializeToUtf8Bytes(message, contract), contract)!;

    private static Task<ForwardedCommandResponse> RunAsync(KeyOwnerSimulatedNode receiver, ForwardedCommand command)
    {
        ForwardedCommand received = Copy(command, ForwardingJson.Default.ForwardedCommand);
        using (ExecutionContext.SuppressFlow())
            return Task.Run(() => receiver.Services.GetRequiredService<IncomingCommandDispatcher>().RunAsync(received, CancellationToken.None));
    }

    private async Task<ForwardedCommandResponse> ExchangeAsync(KeyOwnerSimulatedNode? receiver, ForwardedCommand command)
    {
        if (receiver is null || !sender.IsConnectedTo(receiver))
            return await FailAsync("No connection was made.", mayHaveRun: false);
        if (World.Chance(World.Failures))
            return await FailAsync("The request is lost.", mayHaveRun: true);

        await receiver.ReachAsync();
        Task<ForwardedCommandResponse> running = RunAsync(receiver, command);
        if (World.Chance(World.Failures))
            _ = DuplicateAsync(receiver, command, running);
        if (World.Chance(World.Failures))
            return await FailAsync("The connection is closed.", mayHaveRun: true);

        ForwardedCommandResponse answer = await running;
        if (World.Chance(World.Failures) || !sender.IsConnectedTo(receiver))
            return await FailAsync("The answer is lost.", mayHaveRun: true);

        await sender.ReachAsync();
        return Copy(answer, ForwardingJson.Default.ForwardedCommandResponse);

        async Task<ForwardedCommandResponse> FailAsync(string reason, bool mayHaveRun)
        {
            await sender.ReachAsync();
            return ForwardedCommandResponse.Missing(command, reason, mayHaveRun, isLate: false);
        }
    }

    // The real endpoint rejects every replayed request. Only the "not executed" response relies on that.
    private async Task DuplicateAsync(KeyOwnerSimulatedNode receiver, ForwardedCommand command, Task<ForwardedCommandResponse> original)
    {
        await receiver.Clock.PassAsync(World.UpTo(World.Choose(0.01, 5)), CancellationToken.None);
        if (original.IsCompleted && (await original).Outcome == ForwardedOutcome.NotExecuted)
            return;

        scenario.Tally.Add(KeyOwnerCoverageCounter.Duplicates);
        await RunAsync(receiver, command);
    }
}
