using Catga.Behaviors;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.EntityFrameworkCore;
using Catga.Inbox;
using Catga.Service;
using Catga.Store;
using Catga.Telemetry;
using ErrorOr;
using Microsoft.AspNetCore.Authentication;

namespace Catga.Jobs.Tests.Commands.Applications;

/// <summary>Registers the bank on one node. The project has no generator, so the behaviors are registered by hand.</summary>
internal sealed class BankServiceRegistration(IServiceCollection services, SetUp setUp, Registration registration)
{
    private bool HasCluster => setUp != SetUp.DatabaseAlone;

    internal IServiceCollection Add(BankDatabase? database)
    {
        AddHandlers();
        AddStore(database);
        services.AddAuthorization().AddAuthentication("test").AddScheme<AuthenticationSchemeOptions, VisitorLogin>("test", null);
        return services
            .AddMessageReceiver()
            .AddRouting()
            .AddHttpContextAccessor()
            .AddScoped<Teller>()
            .AddScoped<Tenant>()
            .AddContextHeaders(Tenant.Header)
            .AddContextHook<TenantHook>()
            .AddSingleton<IInboxCaller, VisitorCaller>()
            .Configure<ResilienceOptions>(options => options.Retry.Delay = TimeSpan.Zero)
            .PostConfigure<RaftClusterConfiguration>(cluster => cluster.Forwarding.Timeout = BankTestApplication.ForwardingTimeout)
            .PostConfigure<OutboxRelayOptions>(relay =>
                (relay.Timeout, relay.FirstRetryDelay, relay.MaxRetryDelay) =
                    (BankTestApplication.DeliveryTimeout, TimeSpan.FromDays(1), TimeSpan.FromDays(1)));
    }

    private void AddStore(BankDatabase? database)
    {
        if (HasCluster)
            services.AddCatgaCluster().AddKeyClaims<Vault>();
        if (database is not null)
        {
            // The test clock advances much faster than a lease can be renewed in the database.
            services.AddDbContext<BankContext>(options => options.UseSqlite(database.Connection))
                .PostConfigure<EntityFrameworkOptions>(options => options.RelayLease = TimeSpan.FromDays(1));
        }

        _ = (registration, database) switch
        {
            (Registration.Service, null) => services.WithReplicatedStore(),
            (Registration.Service, _) => services.WithDatabase<BankContext>(),
            (_, null) => services.AddReplicatedStore().AddOutboxProcessor().AddJobs(),
            _ => services.AddCatgaEntityFramework<BankContext>().AddOutboxRelay().AddJobs(),
        };
    }

    private void AddHandlers()
    {
        AddCommand<Announce, Guid, AnnounceHandler>();
        if (registration != Registration.Service)
            services.AddPipelineBehavior<Announce, Guid, OutboxBehavior<Announce, Guid>>(BehaviorOrder.Outbox);
        AddDeposit<PlainDeposit, PlainOwnerDeposit, int>(DepositKind.Plain);
        AddDeposit<OnceDeposit, OnceOwnerDeposit, int>(DepositKind.HandledOnce);
        AddDeposit<ErrorOrDeposit, ErrorOrOwnerDeposit, ErrorOr<int>>(DepositKind.ResultType);
        AddDeposit<RetryDeposit, RetryOwnerDeposit, int>(DepositKind.Retry);
        AddDeposit<TimeoutDeposit, TimeoutOwnerDeposit, int>(DepositKind.Timeout);
        _ = HasCluster
            ? services.AddNotificationHandler<Deposited, LeaderBooks>().AddNotificationHandler<DepositedLater, LaterLeaderBooks>()
            : services.AddNotificationHandler<Deposited, Books>().AddNotificationHandler<DepositedLater, LaterBooks>();
        services.AddPipelineBehavior(typeof(LimitBehavior<,>)).AddPipelineBehavior(typeof(TracingBehavior<,>), BehaviorOrder.Tracing);
    }

    private void AddDeposit<TCommand, TForOwner, TResponse>(DepositKind kind)
        where TCommand : Deposit, ICommand<TResponse>, new()
        where TForOwner : Deposit, ICommand<TResponse>
    {
        if (kind == DepositKind.Plain)
            AddCommand<TCommand, TResponse, PlainHandler<TCommand, TResponse>>();
        else
            AddCommand<TCommand, TResponse, KeepingHandler<TCommand, TResponse>>();
        AddBehaviors<TCommand, TResponse>(kind);
        if (!HasCluster)
            return;

        services.AddPipelineBehavior<TForOwner, TResponse, ForwardToOwnerBehavior<TForOwner, TResponse>>(BehaviorOrder.ForwardToOwner);
        if (setUp == SetUp.ReplicatedStore)
        {
            services.AddRequestHandler<TForOwner, TResponse, StoreOwnerHandler<TForOwner, TCommand, TResponse>>();
            return;
        }

        _ = kind == DepositKind.Plain
            ? services.AddRequestHandler<TForOwner, TResponse, PlainOwnerHandler<TForOwner, TResponse>>()
            : services.AddRequestHandler<TForOwner, TResponse, OwnerHandler<TForOwner, TResponse>>();
        AddTransaction<TForOwner, TResponse>();
        AddBehaviors<TForOwner, TResponse>(kind);
    }

    private void AddCommand<TCommand, TResponse, THandler>()
        where TCommand : ICommand<TResponse>
        where THandler : class, IRequestHandler<TCommand, TResponse>
    {
        services.AddRequestHandler<TCommand, TResponse, THandler>();
        AddTransaction<TCommand, TResponse>();
        if (setUp == SetUp.DatabaseInCluster || (HasCluster && registration != Registration.Service))
            services.AddForwardToLeaderBehavior<TCommand, TResponse>();
    }

    private void AddTransaction<TCommand, TResponse>()
        where TCommand : ICommand<TResponse>
    {
        if (registration != Registration.Service)
            services.AddPipelineBehavior<TCommand, TResponse, TransactionalBehavior<TCommand, TResponse>>(BehaviorOrder.Transaction);
    }

    private void AddBehaviors<TCommand, TResponse>(DepositKind kind)
        where TCommand : Deposit, ICommand<TResponse>
    {
        if (kind == DepositKind.Retry)
            services.AddPipelineBehavior<TCommand, TResponse, RetryBehavior<TCommand, TResponse>>(BehaviorOrder.Retry);
        if (kind == DepositKind.Timeout)
            services.AddPipelineBehavior<TCommand, TResponse, ManualTimeoutBehavior<TCommand, TResponse>>(BehaviorOrder.Timeout);
        if (kind != DepositKind.Plain && registration != Registration.Service)
            services.AddPipelineBehavior<TCommand, TResponse, InboxBehavior<TCommand, TResponse>>(BehaviorOrder.Inbox);
    }
}
