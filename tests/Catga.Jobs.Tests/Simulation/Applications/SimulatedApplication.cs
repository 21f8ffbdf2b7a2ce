using Catga.Jobs.Tests.Simulation.Worlds;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;

namespace Catga.Jobs.Tests.Simulation.Applications;

/// <summary>The application that the simulation runs.</summary>
internal static class SimulatedApplication
{
    internal const string Job = "tick";
    internal const string Queue = "few";
    internal const string Timer = "expiry";
    internal const int Attempts = 3;
    internal const int PerReplica = 2;
    internal const int Total = 3;
    internal const int MaxConcurrency = 4;

    /// <summary>The interval between two starts in the rate-limited queue. </summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    internal static IServiceCollection AddWorkshop(this IServiceCollection services, Release release)
    {
        services.AddSingleton<IHostEnvironment>(new HostingEnvironment
        {
            ApplicationName = release.IsWorker ? "Worker" : "Web",
            EnvironmentName = Environments.Production,
            ContentRootPath = Path.GetTempPath(),
        });
        _ = release.IsMarked
            ? services.AddCommand<PlainCommand, MarkedHandler>().AddCommand<Tick, MarkedHandler>()
            : services.AddCommand<PlainCommand, PlainCommandHandler>().AddCommand<Tick, PlainCommandHandler>();
        return services
            .AddJobs(options => options.LimitRate(Queue, 1, Interval))
            .AddScoped<HandlerScriptRunner>()
            .AddCommand<Other, PlainCommandHandler>()
            .AddCommand<Limited, LimitedHandler>()
            .AddCommand<Expire, ExpireHandler>()
            .AddRequestHandler<Export, long, ExportHandler>()
            .AddPipelineBehavior<Export, long, TransactionalBehavior<Export, long>>(BehaviorOrder.Transaction)
            .AddCommand<Keyed, KeyedHandler>()
            .AddPipelineBehavior<Keyed, Unit, OneAtATimeBehavior<Keyed, Unit>>(BehaviorOrder.OneAtATime)
            .AddCommand<Order, OrderHandler>()
            .AddPipelineBehavior<Order, Unit, OutboxBehavior<Order, Unit>>(BehaviorOrder.Outbox)
            .AddRequestHandler<Pages, Unit, PagesHandler>()
            .AddRequestHandler<Mail, Unit, MailHandler>()
            .AddScoped<SelfRenewingTimers>()
            .AddCommand<Renew, RenewHandler>()
            .AddRequestHandler<Poll, Unit, PollHandler>()
            .AddPayments(release)
            .AddBatches()
            .AddListeners(release)
            .AddTroubles()
            .AddSchedule(new Tick(), TimeSpan.FromSeconds(4), Job)
            .AddJobs(options => options.MaxConcurrency = release.IsWorker ? null : MaxConcurrency)
            .AddJobs(options => options.AddQueue(Queue, PerReplica, Total).StopTimeout = TimeSpan.FromSeconds(1));
    }

    internal static async Task<CatgaError?> AddAsync(this IJobScheduler jobs, TrackedWorkItem work, DateTimeOffset? time)
    {
        if (work.Kind == Kind.Timer)
            return (await jobs.SetTimerAsync(work.Key, Timer, new Expire(work.Number), time!.Value)).Error;
        if (work.Kind == Kind.Export)
            return (await jobs.EnqueueAsync(new Export(work.Number), work.Id)).Error;

        ICommand command = work.Kind switch
        {
            Kind.Keyed => new Keyed(work.Number, work.Key),
            Kind.Limited => new Limited(work.Number),
            Kind.Pages => new Pages(work.Number),
            Kind.Mail => new Mail(work.Number),
            _ => new PlainCommand(work.Number),
        };
        return (await (time is { } due ? jobs.SendAtAsync(command, due, work.Id) : jobs.EnqueueAsync(command, work.Id))).Error;
    }

    internal static IServiceCollection AddCommand<TCommand, THandler>(this IServiceCollection services)
        where TCommand : IRequest<Unit>
        where THandler : class, IRequestHandler<TCommand, Unit> => services
        .AddRequestHandler<TCommand, Unit, THandler>()
        .AddPipelineBehavior<TCommand, Unit, TransactionalBehavior<TCommand, Unit>>(BehaviorOrder.Transaction);
}
