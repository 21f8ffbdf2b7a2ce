using Catga.Store;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Catga.Jobs.Tests.Commands.Applications;

/// <summary>Where an application keeps its data, and whether it has a cluster.</summary>
public enum SetUp
{
    DatabaseAlone,
    DatabaseInCluster,
    ReplicatedStore,
}

/// <summary>How an application registers Catga.</summary>
public enum Registration
{
    /// <summary><c>WithDatabase</c> or <c>WithReplicatedStore</c>.</summary>
    Service,

    /// <summary>The individual calls.</summary>
    IndividualCalls,
}

/// <summary>The web application under test, in any set-up. It runs in the Production environment and opens no ports.</summary>
internal sealed class BankTestApplication : IAsyncDisposable
{
    /// <summary>How long a follower waits for the leader. It is long, because the machine may be busy.</summary>
    internal static readonly TimeSpan ForwardingTimeout = TimeSpan.FromSeconds(90);

    /// <summary>The handler timeout of the outbox, a bus or a custom source.</summary>
    internal static readonly TimeSpan DeliveryTimeout = TimeSpan.FromMinutes(6);

    private readonly BankDatabase? _database;
    private readonly BankEndpointsStartupFilter _endpoints = new();
    private readonly FakeTimeProvider _clock = new();
    private TestCluster? _cluster;
    private WebApplication? _alone;

    private BankTestApplication(SetUp setUp, Registration registration) =>
        (SetUp, Registration, _database) = (setUp, registration, setUp == SetUp.ReplicatedStore ? null : new());

    internal SetUp SetUp { get; }

    internal Registration Registration { get; }

    internal Accounts Accounts { get; } = new();

    internal TestCluster Cluster => _cluster!;

    internal FakeTimeProvider Clock => _cluster?.Clock ?? _clock;

    /// <summary>The leader, or the only process.</summary>
    internal IServiceProvider Leader => _cluster?.Leader.Services ?? _alone!.Services;

    /// <summary>A node that never leads, or the only process.</summary>
    internal IServiceProvider Follower => _cluster?.Nodes[^1].Services ?? _alone!.Services;

    internal static async Task<BankTestApplication> StartAsync(SetUp setUp, Registration registration, Action<IServiceCollection>? configure = null)
    {
        BankTestApplication bank = new(setUp, registration);
        if (setUp == SetUp.DatabaseAlone)
        {
            WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
            builder.Logging.ClearProviders();
            builder.WebHost.UseTestServer();
            AddNode(builder.Services.AddSingleton<TimeProvider>(bank._clock));
            builder.Services.AddRecordingMessageBus();
            bank._alone = builder.Build();
            await bank._alone.StartAsync(TestContext.Current.CancellationToken);
        }
        else
        {
            bank._cluster = await TestCluster.StartAsync(AddNode, nodes: 3, TestContext.Current.CancellationToken);
        }

        Assert.True(bank.Leader.GetRequiredService<IHostEnvironment>().IsProduction());
        return bank;

        void AddNode(IServiceCollection services)
        {
            new BankServiceRegistration(services, setUp, registration).Add(bank._database)
                .AddSingleton(bank.Accounts)
                .AddSingleton<IStartupFilter>(bank._endpoints);
            configure?.Invoke(services);
        }
    }

    internal static async Task<HttpResponseMessage> SendAsync(
        IServiceProvider node, HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using HttpClient client = ((TestServer)node.GetRequiredService<IServer>()).CreateClient();

        // Unlike a real client, this one would wait for an endpoint that ignores the disconnect.
        return await client.SendAsync(request, cancellationToken).WaitAsync(cancellationToken);
    }

    /// <summary>Runs application code in an HTTP request, and passes its result or exception to the test.</summary>
    internal async Task<T> InRequestAsync<T>(IServiceProvider node, TestCallerIdentity visitor, Func<IServiceProvider, Task<T>> code)
    {
        var id = Guid.NewGuid();
        Task<T>? running = null;
        _endpoints.Code[id] = services => Task.WhenAny(running = code(services));
        using HttpRequestMessage request = visitor.CreateRequest(HttpMethod.Post, $"/code/{id}");
        using HttpResponseMessage response = await SendAsync(node, request, TestContext.Current.CancellationToken);
        response.EnsureSuccessStatusCode();
        return await running!;
    }

    /// <summary>The amounts of the deposits that have taken effect.</summary>
    internal async Task<int[]> ReadAmountsAsync(ScriptedTestAccount account)
    {
        if (_database is not null)
            return _database.ReadAmounts(account.Name);
        CatgaResult<IStoreReader> store = await Leader.GetRequiredService<IReplicatedStore>().ReadAsync();
        return [.. store.Value.Scan<int>($"bookings/{account.Name}/").Select(entry => entry.Value)];
    }

    /// <summary>Makes the nodes poll for work now. With SQLite, they otherwise find other nodes' work only once a second.</summary>
    internal void Wake()
    {
        foreach (IServiceProvider node in _cluster?.Nodes.Select(each => each.Services) ?? [_alone!.Services])
        {
            node.GetRequiredService<JobSignals>().WakeAll();
            if (_database is not null)
                ((IRelayedOutbox)node.GetRequiredService<IOutboxStore>()).Changed.Fire();
        }
    }

    /// <summary>Lets time pass in steps, so that the nodes can react to their timers in between.</summary>
    internal Task LetPassAsync(TimeSpan duration)
    {
        DateTimeOffset end = Clock.GetUtcNow() + duration;
        return Poll.AdvanceUntilAsync(Clock.Advance, TimeSpan.FromSeconds(2), () => Clock.GetUtcNow() >= end);
    }

    public async ValueTask DisposeAsync()
    {
        if (_alone is not null)
            await _alone.StopAsync(CancellationToken.None);
        await (_cluster?.DisposeAsync() ?? _alone!.DisposeAsync());
        _database?.Dispose();
    }
}
