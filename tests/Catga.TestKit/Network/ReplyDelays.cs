using System.Diagnostics;
using System.Globalization;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.TestKit.Network;

/// <summary>
/// Delays half of the HTTP responses of each host in this process, if <c>CATGA_REPLY_DELAY_SEED</c> has a seed. A test
/// that does not wait for a reply then fails on every machine, and not only on a busy one.
/// </summary>
/// <remarks>Add it as an assembly fixture. The handler runs first, so its effects are visible before the reply.</remarks>
public sealed class ReplyDelays : IStartupFilter, IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>, IDisposable
{
    private const int MaxDelayMilliseconds = 100;

    private readonly int _seed;
    private readonly IDisposable? _subscription;

    public ReplyDelays()
    {
        if (Environment.GetEnvironmentVariable("CATGA_REPLY_DELAY_SEED") is not { Length: > 0 } seed)
            return;

        _seed = int.Parse(seed, CultureInfo.InvariantCulture);
        _subscription = DiagnosticListener.AllListeners.Subscribe(this);
    }

    // Each host has its own sequence, so that a test gets the same delays when it runs alone.
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        Random random = new(_seed);
        application.Use(following => context =>
        {
            context.Response.OnStarting(() => DelayAsync(random));
            return following(context);
        });
        next(application);
    };

    public void OnNext(DiagnosticListener value)
    {
        // The subscription ends when the host has been built, because the host then disposes its listener.
        if (value.Name is "Microsoft.Extensions.Hosting")
            _ = value.Subscribe(this);
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is { Key: "HostBuilding", Value: IHostBuilder host })
            host.ConfigureServices(services => services.Insert(0, ServiceDescriptor.Singleton<IStartupFilter>(this)));
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    public void Dispose() => _subscription?.Dispose();

    private static Task DelayAsync(Random random)
    {
        int milliseconds;
        lock (random)
            milliseconds = random.Next(-MaxDelayMilliseconds, MaxDelayMilliseconds) + 1;
        return milliseconds > 0 ? Poll.LastAsync(TimeSpan.FromMilliseconds(milliseconds)) : Task.CompletedTask;
    }
}
