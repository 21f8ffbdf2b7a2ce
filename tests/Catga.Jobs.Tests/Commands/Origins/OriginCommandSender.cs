using System.Text.Json;
using System.Text.Json.Nodes;
using Catga.Cluster;
using Catga.Jobs.Tests.Commands.Applications;
using Catga.Messaging;
using Catga.TestKit.Waiting;
using ErrorOr;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>Sends the deposits of one account through the given origin. Application code runs in an HTTP request.</summary>
internal sealed class OriginCommandSender(BankTestApplication bank, MessageOrigin origin, ScriptedTestAccount account)
{
    // A query takes longer than the default polling interval, so the queries would run back to back.
    private static readonly TimeSpan QueryInterval = TimeSpan.FromMilliseconds(15);

    private readonly Dictionary<Guid, Guid> _announced = [];
    private readonly HashSet<Guid> _runs = [];

    private IServiceProvider Node => origin is MessageOrigin.DirectSend or MessageOrigin.BusCommandOnTheLeader ? bank.Leader : bank.Follower;

    private IJobScheduler Jobs => bank.Follower.GetRequiredService<IJobScheduler>();

    private string Timer => $"timer {_runs.Count}";

    private static CancellationToken TestEnded => TestContext.Current.CancellationToken;

    internal async Task<FirstAttemptOutcome> SendAsync(Order order)
    {
        FirstAttemptOutcome outcome;
        try
        {
            outcome = origin switch
            {
                _ when origin.IsMapped() => await PostAsync(order),
                _ when origin.IsBus() => await ReceiveAsync(order),
                _ when origin.IsEvent() => await AnnounceAsync(order),
                _ => await InRequestAsync(order, services => CreateCommand(order) is IRequest<int> command
                    ? CallAsync(services, command, order)
                    : CallAsync(services, (IRequest<ErrorOr<int>>)CreateCommand(order), order)),
            };
        }
        catch (Exception thrown) when (thrown.GetBaseException() is CatgaException refusal)
        {
            return FirstAttemptOutcome.Of(refusal.Error);
        }
        catch (Exception thrown)
            when (((thrown as AggregateException)?.InnerException ?? thrown) is (IOException or OperationCanceledException) and var cause)
        {
            return new() { Failure = cause is IOException ? $"thrown IOException: {cause.Message}" : "canceled" };
        }

        return origin.IsRun() && outcome.Failure is null && order.WaitsForRun ? await FollowRunAsync(outcome, order) : outcome;
    }

    /// <summary>Cancels the timer, or stops the run, whose handler is running.</summary>
    internal async Task StopAsync() => (origin == MessageOrigin.Timer
        ? await Jobs.CancelTimerAsync(account.Name, Timer, TestEnded)
        : await Jobs.StopRunAsync(Assert.Single(await FindRunsAsync()).Id, TestEnded)).GetValueOrThrow();

    /// <summary>Removes the work that would run during later tests.</summary>
    internal async Task CleanUpAsync()
    {
        if (!origin.IsRun())
            return;

        foreach (JobRun run in (await FindRunsAsync()).Where(run => run.EndedAt is null))
            _ = await Jobs.StopRunAsync(run.Id, TestEnded);
        if (origin == MessageOrigin.RecurringJob)
            _ = await Jobs.RemoveJobAsync(account.Name, TestEnded);
    }

    private Deposit CreateCommand(Order order) => Deposit.Create(order.Kind, origin == MessageOrigin.SendToOwner)
        with { MessageId = order.Id, Account = account.Name, Amount = order.Amount, User = order.User };

    private JsonObject CreateContent(Order order) =>
        new() { ["account"] = account.Name, ["amount"] = order.Amount, ["user"] = order.User };

    private Task<FirstAttemptOutcome> InRequestAsync(Order order, Func<IServiceProvider, Task<FirstAttemptOutcome>> code) =>
        bank.InRequestAsync(Node, order.Visitor, async services =>
        {
            using IDisposable? fenced = order.Claim?.BeginFencedScope();
            return await code(services);
        });

    private async Task<FirstAttemptOutcome> CallAsync<T>(IServiceProvider services, IRequest<T> command, Order order)
    {
        IJobScheduler jobs = services.GetRequiredService<IJobScheduler>();
        (DateTimeOffset now, Guid? runId) = (bank.Clock.GetUtcNow(), order.HasNewRunId ? null : order.Id);
        switch (origin)
        {
            case MessageOrigin.DirectSend or MessageOrigin.ForwardedSend or MessageOrigin.SendToOwner:
                return FirstAttemptOutcome.Of(await services.GetRequiredService<ISender>().SendAsync(command, order.Cancellation));
            case MessageOrigin.EnqueuedCommand:
                return FirstAttemptOutcome.Of(await jobs.EnqueueAsync(command, runId, TestEnded));
            case MessageOrigin.DelayedCommand:
                return FirstAttemptOutcome.Of(await jobs.SendAtAsync(command, now, runId, TestEnded));
            case MessageOrigin.Timer:
                return FirstAttemptOutcome.Of(await jobs.SetTimerAsync(account.Name, Timer, command, now, TestEnded));
            case MessageOrigin.RecurringJob:
                // Waiting for a due time would require advancing the clock, which other tests share.
                CatgaResult<Unit> saved = await jobs.SaveJobAsync(account.Name, command, new("0 0 1 7 *"), TestEnded);
                return FirstAttemptOutcome.Of(saved.IsSuccess ? await jobs.RunNowAsync(account.Name, TestEnded) : saved);
            case MessageOrigin.CustomSource:
                CommandContext context = new()
                {
                    CommandId = order.Id, Timeout = BankTestApplication.DeliveryTimeout, Origin = "payments.csv", Caller = order.Visitor.Caller,
                    Headers = order.Visitor.TenantClaim is { } tenant ? new Dictionary<string, string> { ["X-Tenant-ID"] = tenant } : null,
                };
                return FirstAttemptOutcome.Of(
                    await services.GetRequiredService<ICommandReceiver>().ReceiveAsync(command, context, order.Cancellation));
            default:
                throw new NotSupportedException($"The tests cannot send a command from {origin}.");
        }
    }

    private async Task<FirstAttemptOutcome> PostAsync(Order order)
    {
        JsonObject content = CreateContent(order);
        using HttpRequestMessage request =
            order.Visitor.CreateRequest(HttpMethod.Post, $"/{(origin.IsRun() ? "later" : "now")}/{order.Kind}");
        request.Headers.Add("Idempotency-Key", $"{order.Id}");
        request.Content = JsonContent.Create(content);
        using HttpResponseMessage response = await BankTestApplication.SendAsync(Node, request, order.Cancellation);
        JsonNode? body = await ReadAsync(response);
        return new()
        {
            Status = (int)response.StatusCode,
            Body = body,
            Response = response.Headers.Location,
            Failure = response.IsSuccessStatusCode ? null : $"{body?["code"]}: {body?["detail"]}",
        };
    }

    private async Task<FirstAttemptOutcome> ReceiveAsync(Order order)
    {
        MessageDelivery delivery = new() { Origin = "queue bank", Timeout = BankTestApplication.DeliveryTimeout, Sender = order.Visitor.Caller };
        return FirstAttemptOutcome.Of(await Node.GetRequiredService<IMessageReceiver>()
            .ReceiveAsync(CreateEnvelope(order, order.Id), delivery, order.Cancellation));
    }

    private MessageEnvelope CreateEnvelope(Order order, Guid id)
    {
        Type type = !origin.IsEvent() ? CreateCommand(order).GetType() : origin.IsRun() ? typeof(DepositedLater) : typeof(Deposited);
        Dictionary<string, string> headers = new(StringComparer.Ordinal) { ["test-user"] = order.Visitor.Name };
        if ((order.Visitor.TenantHeader ?? order.Visitor.TenantClaim) is { } tenant)
            headers[Tenant.Header] = tenant;
        return new()
        {
            Id = id,
            Name = Node.GetRequiredService<IMessageRegistry>().GetName(type),
            Payload = JsonSerializer.SerializeToUtf8Bytes(CreateContent(order)),
            Headers = headers,
            TraceParent = order.Visitor.TraceParent,
        };
    }

    private async Task<FirstAttemptOutcome> AnnounceAsync(Order order)
    {
        RecordingMessageBus bus = Node.GetRequiredService<RecordingMessageBus>();
        if (_announced.TryGetValue(order.Id, out Guid id))
        {
            // The relay publishes a message again after a crash.
            MessageEnvelope first = bus.Published.Single(message => message.Id == id);
            ReadOnlyMemory<byte> payload = CreateEnvelope(order, id).Payload;
            await bus.Publishing(new() { Id = id, Name = first.Name, Payload = payload, Headers = first.Headers }, TestEnded);
            return new();
        }

        Announce command = new(account.Name, order.Amount, order.User, origin.IsRun());
        FirstAttemptOutcome announced = await InRequestAsync(
            order, async services => FirstAttemptOutcome.Of(await services.GetRequiredService<ISender>().SendAsync(command, TestEnded)));
        if (announced.Failure is not null)
            return announced;

        if (!origin.IsRun())
            order.WhenStored?.Invoke();

        _announced[order.Id] = id = (Guid)announced.Response!;
        IOutboxList outbox = ((IListedOutbox)Node.GetRequiredService<IOutboxStore>()).List;
        ListedMessage? listed = null;
        bank.Wake();
        await Poll.UntilAsync(
            "the end of the event's first attempt",
            async () => bus.Published.Any(message => message.Id == id)
                || (listed = await outbox.FindAsync(id, TestEnded)) is { State: not MessageState.Waiting },
            interval: QueryInterval);
        return listed is { State: not MessageState.Waiting }
            ? new() { Failure = listed.Message.LastError, IsRetried = listed.State == MessageState.Retried }
            : new();
    }

    private async Task<FirstAttemptOutcome> FollowRunAsync(FirstAttemptOutcome accepted, Order order)
    {
        order.WhenStored?.Invoke();
        IReadOnlyList<JobRun> runs = [];
        int least = origin == MessageOrigin.RecurringJob ? _runs.Count + 1 : 1;
        await Poll.UntilAsync(
            "the end of the run's first attempt",
            async () =>
            {
                runs = await FindRunsAsync();
                if (runs.Any(run => run.State == JobRunState.Waiting && !HasEndedAttempt(run)))
                    bank.Wake();
                return runs.Count >= least && runs.All(HasEndedAttempt);
            },
            interval: QueryInterval);

        // A duplicate adds no run.
        JobRun run = runs.FirstOrDefault(each => _runs.Add(each.Id)) ?? runs[0];
        FirstAttemptOutcome outcome = new() { Failure = run.Error, Run = run, IsRetried = run.EndedAt is null, Status = accepted.Status };
        if (accepted.Response is not Uri location)
            return outcome;

        using HttpRequestMessage request = order.Visitor.CreateRequest(HttpMethod.Get, location.OriginalString);
        using HttpResponseMessage status = await BankTestApplication.SendAsync(Node, request, TestEnded);
        return outcome with { Body = await ReadAsync(status.EnsureSuccessStatusCode()) };
    }

    // An attempt with an unknown outcome does not count as a failure.
    private static bool HasEndedAttempt(JobRun run) => run is { EndedAt: not null } or { Failures: > 0 }
        || (run.State == JobRunState.Waiting && run.Error?.StartsWith(ClusterErrorCodes.OutcomeUnknown, StringComparison.Ordinal) == true);

    // The search fails for a moment while the leader changes.
    private async Task<IReadOnlyList<JobRun>> FindRunsAsync() =>
        await Jobs.FindRunsAsync(new() { Text = account.Name }, TestEnded) is { IsSuccess: true } found ? found.Value : [];

    private static async Task<JsonNode?> ReadAsync(HttpResponseMessage response) =>
        await response.Content.ReadAsStringAsync(TestEnded) is { Length: > 0 } text ? JsonNode.Parse(text) : null;
}
