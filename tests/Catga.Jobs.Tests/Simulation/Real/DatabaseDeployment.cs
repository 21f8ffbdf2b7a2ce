using System.Collections.Concurrent;
using System.Data.Common;
using Catga.EntityFrameworkCore;
using Catga.Jobs.Tests.Simulation.Applications;
using Catga.Jobs.Tests.Simulation.Worlds;
using Catga.Service;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Hosting;

namespace Catga.Jobs.Tests.Simulation.Real;

/// <summary>Hosts with <c>WithDatabase</c>. Their calls fail when a connection opens, and after it has closed.</summary>
internal sealed class DatabaseDeployment(SimulationContext world, Action<DbContextOptionsBuilder, string> connect) : RealStoreDeployment(world)
{
    private readonly ConcurrentDictionary<SimulatedProcess, (IHost Host, Task Removed)> _hosts = new();

    internal override async Task PrepareAsync(SimulatedProcess[] replicas)
    {
        await using WorkshopContext context = Open();
        await context.Database.EnsureCreatedAsync();
    }

    internal override Task StartAsync(SimulatedProcess replica)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        Connections connections = new(replica);
        builder.Services
            .AddSingleton(replica)
            .AddSingleton<TimeProvider>(replica.Clock)
            .AddScoped<IEffects, Effects>()
            .AddDbContext<WorkshopContext>(options => connect(options.AddInterceptors(connections), "replicas"))
            .AddWorkshop(replica.Release)
            .WithDatabase<WorkshopContext>();
        IHost host = builder.Build();
        (replica.Services, replica.Unwinds, _hosts[replica]) = (host.Services, true, (host, RemoveAsync()));
        return host.StartAsync();

        async Task RemoveAsync()
        {
            await replica.Ended;
            await ((IAsyncDisposable)host).DisposeAsync();
        }
    }

    internal override Task StopAsync(SimulatedProcess replica, CancellationToken cancellationToken) =>
        _hosts[replica].Host.StopAsync(cancellationToken);

    internal override void FailOver() => _ = Task.Run(async () =>
    {
        await using WorkshopContext context = Open();
        await context.Database.ExecuteSqlRawAsync(context.Database.IsMySql()
            ? "UPDATE CatgaFences SET HeldUntil = NULL WHERE Resource IN ('jobs', 'outbox')"
            : """UPDATE "CatgaFences" SET "HeldUntil" = NULL WHERE "Resource" IN ('jobs', 'outbox')""");
        World.Note("The leases end");
    });

    internal override async Task<Effect[]> ReadEffectsAsync()
    {
        await using WorkshopContext context = Open();
        return await context.Set<Effect>().AsNoTracking().ToArrayAsync();
    }

    public override async ValueTask DisposeAsync()
    {
        foreach (SimulatedProcess replica in _hosts.Keys)
            replica.End("is not needed any more");
        await Task.WhenAll(_hosts.Values.Select(each => each.Removed));
        await base.DisposeAsync();
    }

    protected override Task KeepPaceAsync() => ReadEffectsAsync();

    // The test has its own connection pool, because replicas terminate the sessions of an unresponsive one.
    private WorkshopContext Open()
    {
        DbContextOptionsBuilder<WorkshopContext> options = new();
        connect(options, "test");
        return new(options.Options);
    }

    private sealed class WorkshopContext(DbContextOptions<WorkshopContext> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.UseCatga().Entity<Effect>().HasKey(effect => new { effect.Began, effect.Ended });
    }

    private sealed class Effects(WorkshopContext context) : IEffects
    {
        public void Add(Effect effect) => context.Add(effect);
    }

    private sealed class Connections(SimulatedProcess replica) : DbConnectionInterceptor
    {
        public override async ValueTask<InterceptionResult> ConnectionOpeningAsync(
            DbConnection connection, ConnectionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
        {
            await replica.TravelAsync(cancellationToken);
            return result;
        }

        public override async Task ConnectionClosedAsync(DbConnection connection, ConnectionEndEventData eventData)
        {
            if (!replica.Ended.IsCompleted)
                await replica.TravelAsync(CancellationToken.None);
        }
    }
}
