using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.Tests.Lifetimes;

public sealed class ScopeTests : IDisposable
{
    private readonly ServiceProvider _services = TestServiceProviders.Build(services => services.AddScoped<Connection>());

    [Fact]
    public async Task With_the_root_mediator_each_send_opens_a_scope_and_disposes_it_afterwards()
    {
        IMediator root = _services.Mediator();

        Connection first = (await root.SendAsync(new UseConnection())).Value;
        Assert.False(first.IsOpen);
        Connection second = (await root.SendAsync(new UseConnection())).Value;

        Assert.NotSame(first, second);
        Assert.Equal(["disposed", "disposed"], _services.CallLog());
    }

    [Fact]
    public async Task The_scope_is_disposed_once_when_the_handler_throws()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(
            async () => await _services.Mediator().SendAsync(new UseConnection(Fail: true)));

        Assert.Equal(["disposed"], _services.CallLog());
    }

    [Fact]
    public async Task With_the_mediator_of_a_scope_the_existing_scope_is_used()
    {
        await using (AsyncServiceScope scope = _services.CreateAsyncScope())
        {
            IMediator mediator = scope.ServiceProvider.Mediator();
            Connection first = (await mediator.SendAsync(new UseConnection())).Value;
            Connection second = (await mediator.SendAsync(new UseConnection())).Value;

            Assert.Same(scope.ServiceProvider.GetRequiredService<Connection>(), first);
            Assert.Same(first, second);
            Assert.Empty(_services.CallLog());
        }

        Assert.Equal(["disposed"], _services.CallLog());
    }

    [Fact]
    public async Task A_send_within_a_handler_uses_the_scope_of_the_handler()
    {
        (Connection own, Connection nested) = (await _services.Mediator().SendAsync(new UseConnectionTwice())).Value;

        Assert.Same(own, nested);
        Assert.Equal(["disposed"], _services.CallLog());
    }

    [Fact]
    public async Task A_hosted_service_can_inject_the_mediator()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Development" });
        builder.Services.AddCallLog().AddScoped<Connection>().AddHostedService<SendingService>().AddCatga();
        builder.ConfigureContainer(new DefaultServiceProviderFactory(
            new ServiceProviderOptions { ValidateScopes = true, ValidateOnBuild = true }));
        using IHost host = builder.Build();

        await host.StartAsync(TestContext.Current.CancellationToken);
        await host.StopAsync(TestContext.Current.CancellationToken);

        Assert.Equal(["disposed", "sent at start"], host.Services.CallLog());
    }

    [Fact]
    public async Task The_handlers_of_a_disposed_scope_can_be_garbage_collected()
    {
        WeakReference handler = await SendInScopeAsync();

        GC.Collect();
        GC.WaitForPendingFinalizers();
        GC.Collect();

        Assert.False(handler.IsAlive);
    }

    public void Dispose() => _services.Dispose();

    [MethodImpl(MethodImplOptions.NoInlining)]
    private async Task<WeakReference> SendInScopeAsync()
    {
        await using AsyncServiceScope scope = _services.CreateAsyncScope();
        return new WeakReference((await scope.ServiceProvider.Mediator().SendAsync(new AskScoped())).Value);
    }

    private sealed class SendingService(IMediator mediator, CallLog callLog) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken)
        {
            _ = await mediator.SendAsync(new UseConnection(), cancellationToken);
            callLog.Note("sent at start");
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
