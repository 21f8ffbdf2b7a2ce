using Catga.EntityFrameworkCore;
using Catga.Service;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.Jobs.Load.Queues;

/// <summary>Catga with the defaults and tables of version 2. The transaction of a handler ends its run.</summary>
internal sealed class CatgaQueue : IQueueLibrary
{
    private readonly IHost _host;

    internal CatgaQueue(
        string connection,
        Tally tally,
        int places = QueueHosts.Workers,
        RunRecorder? runs = null,
        bool isMariaDb = false,
        bool hasBehaviors = false)
    {
        HostApplicationBuilder builder = QueueHosts.Create(tally);

        builder.Services.AddSingleton(runs ?? new()).AddCatga()
            .AddDbContextPool<QueueContext>(options => _ = isMariaDb
                ? options.UseMySql(connection, new MariaDbServerVersion("10.11"))
                : options.UseNpgsql(connection))
            .WithDatabase<QueueContext>()
            .AddJobs(jobs => jobs.AddQueue(BackgroundAttribute.DefaultQueue, places));
        if (hasBehaviors)
        {
            builder.Services.AddPipelineBehavior<AddReceipt, Unit, LoggingBehavior>()
                .AddPipelineBehavior<AddReceipt, Unit, ValidatingBehavior>();
        }

        _host = builder.Build();
    }

    internal IJobScheduler Jobs => _host.Services.GetRequiredService<IJobScheduler>();

    public async Task StartAsync()
    {
        await using (AsyncServiceScope scope = _host.Services.CreateAsyncScope())
            await scope.ServiceProvider.GetRequiredService<QueueContext>().Database.EnsureCreatedAsync();
        await _host.StartAsync();
    }

    public async Task EnqueueAsync(int number) => (await Jobs.EnqueueAsync(new AddReceipt(number))).GetValueOrThrow();

    public ValueTask DisposeAsync() => _host.EndAsync();
}

public sealed class QueueContext(DbContextOptions<QueueContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.UseCatga().Entity<Receipt>();
}

internal sealed record AddReceipt(int Number, int Milliseconds = 0) : ICommand;

internal sealed record AddReceiptInTurn(int Number) : ICommand;

internal sealed class AddReceiptHandler(QueueContext context, Tally tally) : IRequestHandler<AddReceipt>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(AddReceipt request, CancellationToken cancellationToken)
    {
        await Task.Delay(request.Milliseconds, cancellationToken);
        tally.Handle(context, request.Number);
        return Unit.Value;
    }
}

[OneAtATime(nameof(AddReceiptInTurn.Number))]
internal sealed class AddReceiptInTurnHandler(QueueContext context, Tally tally) : IRequestHandler<AddReceiptInTurn>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(AddReceiptInTurn request, CancellationToken cancellationToken)
    {
        tally.Handle(context, request.Number);
        return new(Unit.Value);
    }
}

internal sealed class LoggingBehavior(CommandChecks checks) : IPipelineBehavior<AddReceipt, Unit>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync<TNext>(
        AddReceipt request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<AddReceipt, Unit>
    {
        CatgaResult<Unit> result = await next.InvokeAsync(request, cancellationToken);
        checks.LogHandled(request.Number);
        return result;
    }
}

internal sealed class ValidatingBehavior : IPipelineBehavior<AddReceipt, Unit>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync<TNext>(
        AddReceipt request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<AddReceipt, Unit>
    {
        CommandChecks.Validate(request.Number);
        return await next.InvokeAsync(request, cancellationToken);
    }
}
