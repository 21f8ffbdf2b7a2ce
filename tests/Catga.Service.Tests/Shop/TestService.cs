using Catga.TestKit.Logs;
using Catga.TestKit.Network;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Service.Tests.Shop;

/// <summary>A web application on a real port, or a worker. Its environment is Production unless a setting says so.</summary>
internal sealed class TestService(params string[] settings) : IAsyncDisposable
{
    private readonly LogLineRecorder _log = new();
    private DirectoryInfo? _contentRoot;
    private IHost? _host;

    internal required Action<IServiceCollection> Register { get; init; }

    internal Action<WebApplication>? Map { get; init; }

    /// <summary>Runs before startup. By default, it creates the database.</summary>
    internal Func<IServiceProvider, Task> Prepare { get; init; } = static services =>
        services.GetService<ShopContext>()?.Database.EnsureCreatedAsync(TestToken) ?? Task.CompletedTask;

    internal bool IsWorker { get; init; }

    internal HttpClient Http { get; } = new() { BaseAddress = new($"http://localhost:{FreePorts.Choose(1)[0]}") };

    internal CallLog CallLog { get; } = [];

    internal IServiceProvider Services => _host!.Services;

    internal string Log => string.Join('\n', _log.Lines);

    internal string Warnings => string.Join('\n', _log.Lines.Where(line => !line.StartsWith("Info", StringComparison.Ordinal)));

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    internal async Task<TestService> StartAsync()
    {
        _contentRoot ??= Directory.CreateTempSubdirectory("catga-service-");
        string[] arguments =
        [
            "--environment=Production", $"--urls={Http.BaseAddress}", $"--contentRoot={_contentRoot.FullName}",
            .. settings.Select(each => $"--{each}"),
        ];
        _host = IsWorker
            ? Build(Host.CreateApplicationBuilder(arguments), static builder => builder.Build())
            : Build(WebApplication.CreateBuilder(arguments), static builder => builder.Build());
        await InScopeAsync(async services =>
        {
            await Prepare(services);
            return true;
        });
        if (_host is WebApplication application)
            Map?.Invoke(application);

        await _host.StartAsync(TestToken);
        return this;
    }

    /// <summary>Returns why the service does not start.</summary>
    internal async Task<string> FailToStartAsync() => (await Assert.ThrowsAnyAsync<Exception>(StartAsync)).Message;

    internal Task<CatgaResult<T>> SendAsync<T>(IRequest<T> request) =>
        InScopeAsync(services => services.Get<ISender>().SendAsync(request, TestToken).AsTask());

    internal Task<int> CountOrdersAsync() => InScopeAsync(services => services.Get<ShopContext>().Orders.CountAsync(TestToken));

    internal Task WaitForAsync(params string[] entries) => Poll.UntilAsync(
        string.Join(", ", entries), () => !entries.Except(CallLog, StringComparer.Ordinal).Any());

    internal async Task<T> InScopeAsync<T>(Func<IServiceProvider, Task<T>> work)
    {
        await using AsyncServiceScope scope = Services.CreateAsyncScope();
        return await work(scope.ServiceProvider);
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        if (Interlocked.Exchange(ref _host, value: null) is not { } host)
            return;

        if (host.Services.Get<IHostApplicationLifetime>().ApplicationStarted.IsCancellationRequested)
            await host.StopAsync(CancellationToken.None);

        await ((IAsyncDisposable)host).DisposeAsync();
        _log.Dispose();
        TemporaryFolder.Delete(_contentRoot!.FullName);
    }

    private IHost Build<TBuilder>(TBuilder builder, Func<TBuilder, IHost> build)
        where TBuilder : IHostApplicationBuilder
    {
        builder.Logging.ClearProviders().AddProvider(_log)
            .AddFilter("Microsoft", LogLevel.Warning).AddFilter("Microsoft.EntityFrameworkCore", LogLevel.None);
        builder.Services.AddSingleton(CallLog);
        Register(builder.Services);
        return build(builder);
    }
}
