using Catga.Cluster;
using Catga.EntityFrameworkCore;
using Catga.TestKit.Logs;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Catga.Jobs.Tests.Commands.Applications;

/// <summary>A process of the bank without a cluster. Its clock moves only when the test moves it.</summary>
internal sealed class StandaloneBankReplica : IAsyncDisposable
{
    private readonly IHost _host;
    private bool _hasStopped;

    private StandaloneBankReplica(BankDatabase database, Script script, Action<IServiceCollection>? more)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Logging.AddProvider(Log).AddFilter("Microsoft", LogLevel.None);
        builder.Services.AddSingleton<TimeProvider>(Clock).AddHealthChecks();
        AddDatabase(AddPayments(builder.Services, script), database);
        more?.Invoke(builder.Services);
        _host = builder.Build();
    }

    internal FakeTimeProvider Clock { get; } = new();

    internal LogLineRecorder Log { get; } = new();

    internal IServiceProvider Services => _host.Services;

    internal static async Task<StandaloneBankReplica> StartAsync(
        BankDatabase database, Script script, Action<IServiceCollection>? more = null)
    {
        StandaloneBankReplica replica = new(database, script, more);
        await replica._host.StartAsync(TestContext.Current.CancellationToken);
        return replica;
    }

    internal static IServiceCollection AddPayments(IServiceCollection services, Script script) => services
        .AddSingleton(script)
        .AddRequestHandler<Pay, Unit, PayHandler>()
        .AddPipelineBehavior<Pay, Unit, TransactionalBehavior<Pay, Unit>>(BehaviorOrder.Transaction)
        .AddMessageReceiver()
        .AddJobs();

    internal static IServiceCollection AddDatabase(IServiceCollection services, BankDatabase database) => services
        .AddDbContext<BankContext>(options => options.UseSqlite(database.Connection))
        .AddCatgaEntityFramework<BankContext>();

    /// <summary>Moves the clock, a second at a time, until a condition holds.</summary>
    internal Task AdvanceUntilAsync(Func<bool> condition, string what) =>
        Poll.AdvanceUntilAsync(Clock.Advance, TimeSpan.FromSeconds(1), condition, what);

    public async ValueTask DisposeAsync()
    {
        if (_hasStopped)
            return;
        _hasStopped = true;
        await _host.StopAsync(CancellationToken.None);
        _host.Dispose();
    }
}
