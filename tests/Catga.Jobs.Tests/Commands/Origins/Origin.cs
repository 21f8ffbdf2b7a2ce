using System.Text.Json;
using Catga.Cluster;
using Catga.Jobs.Tests.Commands.Applications;
using Catga.Messaging;
using Catga.TestKit.Waiting;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>Where a command comes from.</summary>
public enum Origin
{
    /// <summary>A client of the leader, or of the only process.</summary>
    Client,

    /// <summary>A client of a follower.</summary>
    Forwarded,

    /// <summary>A bus that delivers to a follower, or to the only process.</summary>
    Bus,

    BusOnLeader,

    Job,

    Enqueued,

    /// <summary>An event that a bus delivers to a follower, or to the only process.</summary>
    Event,

    /// <summary>The same, for a handler with <c>[Background]</c>.</summary>
    BackgroundEvent,

    /// <summary>An origin that Catga does not know: <see cref="FileImport"/>.</summary>
    Import,
}

/// <summary>A new origin. It only says what identifies a command, where it comes from, and how long it may take.</summary>
internal sealed class FileImport(ICommandReceiver commands)
{
    internal ValueTask<CatgaResult<Unit>> ImportAsync(Guid lineId, ICommand line, TimeSpan timeout) =>
        commands.ReceiveAsync(line, new() { CommandId = lineId, Timeout = timeout, Origin = "payments.csv" });
}

/// <summary>Sends a command in the way of each origin.</summary>
internal static class Sending
{
    /// <summary>The time that a bus or an import gives to a handler.</summary>
    internal static readonly TimeSpan OwnTime = TimeSpan.FromMinutes(6);

    internal static bool IsRun(this Origin origin) => origin is Origin.Job or Origin.Enqueued or Origin.BackgroundEvent;

    /// <summary>Sends a command, and waits for the end of its first attempt.</summary>
    /// <returns>What the origin learns of a failure; null after a success.</returns>
    internal static Task<string?> SendAsync(this Bank bank, Origin origin, Pay command) => Task.Run(async () =>
    {
        try
        {
            return origin.IsRun()
                ? await RunAsync(bank, origin, command)
                : (await HandInAsync(bank, origin, command)).Error?.ToString();
        }
        catch (Exception thrown) when (thrown.GetBaseException() is CatgaException refusal)
        {
            return refusal.Error.ToString();
        }
        catch (Exception thrown) when (((thrown as AggregateException)?.InnerException ?? thrown) is IOException failure)
        {
            return $"thrown {failure.GetType().Name}: {failure.Message}";
        }
    });

    internal static async Task<CatgaError?> AddRunAsync(this Bank bank, Origin origin, Pay command)
    {
        IJobScheduler jobs = bank.Follower.GetRequiredService<IJobScheduler>();
        return origin switch
        {
            Origin.Job => (await jobs.SendAtAsync(command, bank.Clock.GetUtcNow(), command.MessageId)).Error,
            Origin.Enqueued => (await jobs.EnqueueAsync(command, command.MessageId)).Error,
            _ => (await HandInAsync(bank, origin, command)).Error,
        };
    }

    private static async Task<CatgaResult<Unit>> HandInAsync(Bank bank, Origin origin, Pay command)
    {
        await using AsyncServiceScope scope =
            (origin is Origin.Client or Origin.BusOnLeader ? bank.Leader : bank.Follower).CreateAsyncScope();
        IServiceProvider services = scope.ServiceProvider;
        return origin switch
        {
            Origin.Client or Origin.Forwarded => await services.GetRequiredService<ISender>().SendAsync(command),
            Origin.Import => await ActivatorUtilities.CreateInstance<FileImport>(services)
                .ImportAsync(command.MessageId, command, OwnTime),
            _ => await services.GetRequiredService<IMessageReceiver>().ReceiveAsync(
                new()
                {
                    Id = command.MessageId,
                    Name = origin switch { Origin.Event => Paid.Name, Origin.BackgroundEvent => PaidLater.Name, _ => Pay.Name },
                    Payload = JsonSerializer.SerializeToUtf8Bytes(new { amount = command.Amount }),
                },
                new() { Origin = "queue bank", Timeout = OwnTime }),
        };
    }

    private static async Task<string?> RunAsync(Bank bank, Origin origin, Pay command)
    {
        IJobScheduler jobs = bank.Follower.GetRequiredService<IJobScheduler>();
        if (await bank.AddRunAsync(origin, command) is { } refusal)
            return refusal.Code;

        JobRun? run = null;
        await Eventually.HoldsAsync(
            async () => await jobs.FindRunsAsync(new()) is { IsSuccess: true, Value: [var found] }
                && (run = found) is { State: JobRunState.Succeeded } or { Failures: > 0 },
            "the end of the run's first attempt");
        return run!.Error;
    }
}
