using Catga;
using Catga.Cluster;
using Catga.Cluster.Database;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Kubernetes;
using Catga.EntityFrameworkCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace LedgerNode.Locking;

/// <summary>A node that takes locks and starves its thread pool. It also runs on the libraries of the last release.</summary>
internal static class LockingNode
{
    public static async Task RunAsync(WebApplicationBuilder builder)
    {
        builder.Logging.AddSimpleConsole(log => (log.TimestampFormat, log.SingleLine) = ("HH:mm:ss.fff ", true));
        builder.Services.AddCatga();
        builder.Services.AddCatgaCluster().AddSingletonTask<Import>().AddSingleton<Diary>().AddSingleton<Holders>();
        if (builder.Configuration["Database"] is { } database)
        {
            builder.Services.AddDbContextPool<LedgerContext>(options => LedgerContext.Connect(options, database));
            builder.Services.AddCatgaEntityFramework<LedgerContext>()
                .AddDatabaseEngine(options => options.QuickTakeover = true); // It is off in the last release.
        }

        if (builder.Configuration["Etcd"] is { } etcd)
            builder.Services.AddEtcdEngine(etcd, Path.GetFileName(builder.Configuration["Folder"])!);
        if (builder.Configuration["KUBERNETES_SERVICE_HOST"] is not null)
            builder.Services.AddKubernetesEngine("shop");
        if (builder.Configuration["Seed"] == "in a hosted service")
            builder.Services.AddHostedService<Seeding>();

        Keys.KeyedWork.AddTo(builder);
        WebApplication app = builder.Build();
        Keys.KeyedWork.Map(app);
        if (builder.Configuration["Seed"] == "before Run")
            await app.Services.GetRequiredService<Holders>().SeedAsync();

        app.MapGet("/leader", (IClusterCoordinator cluster) => cluster.LeaderEndpoint ?? "none");
        app.MapPost("/hold/{name}/{busySeconds}", (string name, int busySeconds, Holders holders) =>
            Begin(() => holders.HoldAsync(name, TimeSpan.FromSeconds(busySeconds))));
        app.MapPost("/contend", (Holders holders) => Begin(holders.ContendAsync));
        app.MapPost("/freeze/{seconds}", (int seconds, Diary diary) =>
            Begin(() => Blocking.FreezePoolAsync(TimeSpan.FromSeconds(seconds), diary)));
        await app.RunAsync();
    }

    private static void Begin(Func<Task> work)
    {
        using (ExecutionContext.SuppressFlow())
            _ = Task.Run(work);
    }

    private sealed class Seeding(Holders holders) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => holders.SeedAsync();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    /// <summary>Runs an import whenever the file "import" exists, and deletes it at the end.</summary>
    private sealed class Import(
        IClusterCoordinator coordinator, Diary diary, IConfiguration configuration, ILogger<Import> logger)
        : SingletonTaskRunner(coordinator, logger)
    {
        protected override string TaskName => "import";

        protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
        {
            string order = Path.Combine(configuration["Folder"]!, "import");
            using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(50));
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                if (!File.Exists(order))
                    continue;

                diary.Write("began", "import");
                Blocking.Loop(TimeSpan.FromSeconds(configuration.GetValue<int>("ImportSeconds")), cancellationToken);
                File.Delete(order);
                diary.Write("finished", "import");
            }
        }
    }
}
