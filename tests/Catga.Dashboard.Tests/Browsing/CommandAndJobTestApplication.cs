using Catga.Dashboard.Tests.Endpoints;
using Catga.Jobs;
using Catga.Outbox;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dashboard.Tests.Browsing;

/// <summary>An application with commands, a job and messages. Its names and errors contain HTML.</summary>
public sealed class CommandAndJobTestApplication : IAsyncLifetime
{
    internal const string Markup = "<img src=x onerror=document.body.remove()>";

    internal DashboardTestApplication Application { get; private set; } = null!;

    internal Uri Page => new(Application.Http.BaseAddress!, "/catga");

    internal Repairs Repairs { get; } = new();

    public async ValueTask InitializeAsync() => Application = await DashboardTestApplication.StartAsync(
        "Development",
        configure: services => services
            .AddSingleton(Repairs)
            .AddSingleton<TimeProvider, FastTimerClock>()
            .Configure<OutboxRelayOptions>(options => options.MaxAttempts = 1)
            .AddRequestHandler<Weld, Unit, WeldHandler>()
            .AddRequestHandler<SweepFloor, Unit, SweepFloorHandler>()
            .AddNotificationHandler<PartBroken, PartBrokenHandler>()
            .AddSchedule(new SweepFloor(), new JobSchedule("0 3 * * *") { TimeZone = "Europe/Berlin" }));

    public ValueTask DisposeAsync() => Application.DisposeAsync();
}

/// <summary>Whether the parts are repaired, and how often the floor was swept.</summary>
internal sealed class Repairs
{
    public volatile bool AreDone;

    public int Sweeps;
}

[MessageName("workshop." + CommandAndJobTestApplication.Markup)]
internal sealed record Weld(bool Succeeds) : ICommand;

internal sealed class WeldHandler : IRequestHandler<Weld>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Weld request, CancellationToken cancellationToken) =>
        new(request.Succeeds ? Unit.Value : CatgaError.Conflict($"There is no gas. {CommandAndJobTestApplication.Markup}"));
}

internal sealed record SweepFloor : ICommand;

internal sealed class SweepFloorHandler(Repairs repairs) : IRequestHandler<SweepFloor>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(SweepFloor request, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref repairs.Sweeps);
        return new(Unit.Value);
    }
}

[MessageName("workshop.part-broken.v1")]
internal sealed record PartBroken(string Part) : INotification;

internal sealed class PartBrokenHandler(Repairs repairs) : INotificationHandler<PartBroken>
{
    public ValueTask HandleAsync(PartBroken notification, CancellationToken cancellationToken) => repairs.AreDone
        ? ValueTask.CompletedTask
        : throw new InvalidOperationException($"The {notification.Part} is still broken. {CommandAndJobTestApplication.Markup}");
}
