using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Owners.Load.Clusters;
using Catga.Owners.Load.Node;
using Catga.Service;
using Catga.Store;
using Microsoft.EntityFrameworkCore;

namespace Catga.Owners.Load.CatgaNode;

/// <summary>A node with the recommended setup. It uses Raft unless it has a connection string.</summary>
internal sealed class CatgaLibrary(
    IClusterCoordinator coordinator, IKeyClaims<Device> claims, ISender sender, IServiceProvider services)
    : IOwnerLibrary
{
    // The replicated store hides these entries, unless a scan names their prefix.
    private const string FencePrefix = "\0catga/task/";

    public NodeReadiness Status => new(coordinator.LeaderEndpoint is not null, coordinator.IsLeader);

    public static Task RunNodeAsync(string[] arguments)
    {
        WebApplicationBuilder builder = NodeHost.CreateBuilder(arguments);
        builder.Configuration["Cluster:Tasks:MaxKeys"] = "50000";
        if (builder.Configuration["Database"] is { } connection)
        {
            builder.Services.AddDbContextPool<OwnersContext>(options => options.UseNpgsql(connection));
            builder.Services.AddCatga().WithDatabase<OwnersContext>().UseLeader();
        }
        else
        {
            builder.Services.AddCatga().WithReplicatedStore();
        }

        builder.Services.AddKeyClaims<Device>().AddSingleton<IOwnerLibrary, CatgaLibrary>();
        if (builder.Configuration.GetValue<int>("TaskKeys") is > 0 and int count)
            builder.Services.AddSingletonTasks<IdleTask>(Keys.Create(Keys.Tasks, count));
        return NodeHost.RunAsync(builder);
    }

    public async Task<HeldKey> AcquireAsync(string key, bool mustBeLocal)
    {
        KeyClaim claim = await claims.ClaimAsync(key, new Device());
        return new(claim.DisposeAsync, claim.Lost);
    }

    public async ValueTask<int?> CallAsync(string key, CancellationToken cancellationToken)
    {
        CatgaResult<int> owner = key.StartsWith(Keys.Tasks, StringComparison.Ordinal)
            ? await sender.SendAsync(new CallTask(key), cancellationToken)
            : await sender.SendAsync(new CallDevice(key), cancellationToken);
        return owner.IsSuccess ? owner.Value : null;
    }

    public async Task<int> CountFencesAsync(CancellationToken cancellationToken)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        if (scope.ServiceProvider.GetService<OwnersContext>() is { } context)
        {
            return await context.Database
                .SqlQuery<int>($"""SELECT count(*)::int AS "Value" FROM "CatgaFences" WHERE "Resource" LIKE 'task/%'""")
                .SingleAsync(cancellationToken);
        }

        IReplicatedStore store = services.GetRequiredService<IReplicatedStore>();
        return (await store.ReadAsync(cancellationToken: cancellationToken)).Value
            .Scan<string>(FencePrefix, int.MaxValue).Count;
    }
}
