using Catga.Cluster;
using Catga.Execution;
using Catga.TestKit.Databases;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using OutboxShop;

namespace Catga.EntityFrameworkCore.Tests.Databases;

/// <summary>An application with the shop's context, on an empty database.</summary>
internal sealed class DatabaseTestApplication : IAsyncDisposable
{
    private readonly ServiceProvider _services;

    private DatabaseTestApplication(string connection, ServiceProvider services)
    {
        Connection = connection;
        _services = services;
    }

    public string Connection { get; }

    public static string NewConnection(DatabaseServersFixture servers, DatabaseKind kind) => kind switch
    {
        DatabaseKind.Postgres => $"{servers.Postgres};Database=test_{Guid.NewGuid():N}",
        DatabaseKind.MariaDb => $"{servers.MariaDb};Database=test_{Guid.NewGuid():N}",
        DatabaseKind.SqlServer => SqlServerDatabases.ConnectionOf(servers, $"test_{Guid.NewGuid():N}"),
        _ => $"Data Source={Path.Combine(servers.Folder, $"{Guid.NewGuid():N}.db")}",
    };

    /// <summary>Creates a database and an application.</summary>
    public static DatabaseTestApplication Create(
        DatabaseServersFixture servers,
        DatabaseKind kind,
        TimeProvider? clock = null,
        IInterceptor? interceptor = null,
        Action<IServiceCollection>? more = null,
        bool retries = true)
    {
        DatabaseTestApplication database = Open(kind, NewConnection(servers, kind), clock, interceptor, more, retries);
        using IServiceScope scope = database._services.CreateScope();
        scope.ServiceProvider.GetRequiredService<ShopContext>().Database.EnsureCreated();
        return database;
    }

    /// <summary>Creates another application on an existing database.</summary>
    public static DatabaseTestApplication Open(
        DatabaseKind kind,
        string connection,
        TimeProvider? clock = null,
        IInterceptor? interceptor = null,
        Action<IServiceCollection>? more = null,
        bool retries = true)
    {
        ServiceCollection services = new();
        services.AddLogging();
        services.AddSingleton(clock ?? TimeProvider.System);
        services.AddCatga();
        services.AddDbContextPool<ShopContext>(options =>
        {
            Func<ExecutionStrategyDependencies, IExecutionStrategy> strategy =
                retries ? RetryInterruptions.Create : dependencies => new NonRetryingExecutionStrategy(dependencies);
            options.UseDatabase(kind, connection, strategy);
            if (interceptor is not null)
                options.AddInterceptors(interceptor);
        });
        services.AddCatgaEntityFramework<ShopContext>();
        more?.Invoke(services);
        return new DatabaseTestApplication(connection, services.BuildServiceProvider(validateScopes: true));
    }

    public T Get<T>()
        where T : notnull => _services.GetRequiredService<T>();

    /// <summary>Sends a request in a scope of its own, as a web application does.</summary>
    public async Task<CatgaResult<T>> SendAsync<T>(IRequest<T> request)
    {
        await using AsyncServiceScope scope = _services.CreateAsyncScope();
        return await scope.ServiceProvider.GetRequiredService<IMediator>()
            .SendAsync(request, TestContext.Current.CancellationToken);
    }

    /// <summary>Handles a request as if another node had forwarded it.</summary>
    public async Task<(CatgaResult<T> Answer, RunningCommand Command)> ReceiveAsync<T>(
        IRequest<T> request, DeduplicationContext recording)
    {
        CommandContext context = new() { CommandId = recording.Key.MessageId, Timeout = TimeSpan.FromMinutes(1) };
        RunningCommand command = new(context, request.GetType(), leadership: null) { Deduplication = recording };
        CommandOutcome<T> outcome = await Get<CommandExecutor>().RunAsync(
            command,
            (sent, _) => new ValueTask<CatgaResult<T>>(SendAsync(sent)),
            request,
            TestContext.Current.CancellationToken);
        return (outcome.Result, command);
    }

    /// <summary>Reads the database through a context of its own.</summary>
    public async Task<T> ReadAsync<T>(Func<ShopContext, Task<T>> read)
    {
        await using AsyncServiceScope scope = _services.CreateAsyncScope();
        return await read(scope.ServiceProvider.GetRequiredService<ShopContext>());
    }

    public ValueTask DisposeAsync() => _services.DisposeAsync();
}

/// <summary>Simulates a lost connection.</summary>
internal sealed class InterruptionException() : Exception("The connection was lost.");

/// <summary>Retries after a lost connection, as <c>EnableRetryOnFailure</c> does, but without a delay.</summary>
internal sealed class RetryInterruptions(ExecutionStrategyDependencies dependencies)
    : ExecutionStrategy(dependencies, maxRetryCount: 3, maxRetryDelay: TimeSpan.Zero)
{
    internal static IExecutionStrategy Create(ExecutionStrategyDependencies dependencies) =>
        new RetryInterruptions(dependencies);

    protected override bool ShouldRetryOn(Exception exception) => exception is InterruptionException;
}
