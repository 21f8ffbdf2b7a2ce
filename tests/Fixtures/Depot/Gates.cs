using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using Catga;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.EntityFrameworkCore.Tables;
using Catga.Jobs;
using Catga.Messaging;
using Catga.Service;
using Catga.Store;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Depot;

/// <summary>Paused queues and a keyed task.</summary>
internal static class Gates
{
    internal static void AddGates(this IServiceCollection services, bool hasDatabase)
    {
        services.AddSingleton(new ConcurrentDictionary<string, long?>(StringComparer.Ordinal));
        services.AddSingletonTasks<Gatekeeper, OpenGates>();
        if (hasDatabase)
            services.UseLeader();
    }

    internal static void MapGates(this WebApplication app, bool hasDatabase)
    {
        ConcurrentDictionary<string, long?> tokens = app.Services.GetRequiredService<ConcurrentDictionary<string, long?>>();
        app.MapPost("/queues/{name}/pause", async (string name, IJobScheduler jobs, CancellationToken stop) =>
            Routes.Answer(await jobs.PauseQueueAsync(name, stop)));
        app.MapPost("/queues/{name}/resume", async (string name, IJobScheduler jobs, CancellationToken stop) =>
            Routes.Answer(await jobs.ResumeQueueAsync(name, stop)));
        app.MapPost("/gates/{key}", (string key) => tokens.TryAdd(key, null));
        app.MapGet("/gates/{key}/token", (string key) => $"{tokens[key]}");
        if (hasDatabase)
        {
            app.MapGet("/gates/fences", (long token, DepotContext database, CancellationToken stop) =>
                database.Set<FenceRow>().Where(row => row.Resource.StartsWith("task/"))
                    .Select(row => new { row.Resource, IsSame = row.Token == token, IsNewer = row.Token > token })
                    .ToArrayAsync(stop));
        }
        else
        {
            app.MapPost("/gates/{key}/fence", async (
                string key, long token, string? task, MessageSerializer serializer, ISender sender, CancellationToken stop) =>
                Routes.Answer(await sender.SendAsync(CreateClaim(serializer, task ?? nameof(Gatekeeper), key, token), stop)));
        }
    }

    // Applications cannot read the fences in the store. This is the message with which a node claims a key.
    private static IRequest<Unit> CreateClaim(MessageSerializer serializer, string task, string key, long token) =>
        (IRequest<Unit>)serializer.Deserialize(
            JsonSerializer.SerializeToUtf8Bytes(
                new { Fence = new { Task = task, Key = key, Token = token }, IsRemoved = false },
                JsonSerializerOptions.Web),
            typeof(IReplicatedStore).Assembly.GetTypes()
                .Single(type => type.GetCustomAttribute<MessageNameAttribute>()?.Name == "catga.keys.fence.v1"));
}

internal sealed class OpenGates(ConcurrentDictionary<string, long?> tokens) : IKeySource
{
    public Task<IEnumerable<string>> ListKeysAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IEnumerable<string>>(tokens.Keys);
}

/// <summary>Commits one effect under the fence of its key.</summary>
internal sealed class Gatekeeper(ISender sender, ConcurrentDictionary<string, long?> tokens) : IKeyedTask
{
    public async Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken)
    {
        tokens[key] = fencingToken.Value;
        await sender.SendAsync(new AddEffect("opened", key), cancellationToken).ThrowIfFailedAsync();
        await Task.Delay(Timeout.Infinite, cancellationToken);
    }
}
