using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Security.Cryptography.X509Certificates;
using Catga.Background;
using Catga.Cluster.Telemetry;
using Catga.Raft.Hosting;
using Catga.Startup;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;

namespace Catga.Cluster.Listeners;

/// <summary>Reports when the certificates that this node presents to other nodes expire.</summary>
internal sealed class CertificateExpiry(
    IOptions<RaftClusterConfiguration> cluster,
    IOptions<RaftHostOptions> hostOptions,
    IServiceProvider services,
    TimeProvider clock,
    ILogger<CertificateExpiry> logger)
    : BackgroundService, IHostedLifecycleService
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromDays(7);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromDays(1);

    private readonly Meter _meter = new(ClusterTelemetry.MeterName);
    private readonly TaskCompletionSource _listening = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<string, DateTimeOffset> _expiries = new(StringComparer.Ordinal);
    private readonly Dictionary<string, DateTimeOffset> _warnedAt = new(StringComparer.Ordinal);

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        _meter.CreateObservableGauge(
            ClusterTelemetry.CertificateValidity, Measure, "s", "The time until a certificate of this node expires.");
        return Task.CompletedTask;
    }

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        _listening.TrySetResult();
        return Task.CompletedTask;
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Dispose()
    {
        _meter.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await _listening.Task.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (stoppingToken.IsCancellationRequested)
            return;

        Uri local = cluster.Value.LocalAddress;
        string? address = local.Scheme != Uri.UriSchemeHttps ? null : services.GetService<IServer>()?.Features
            .Get<IServerAddressesFeature>()?.Addresses
                .FirstOrDefault(each => ListenAddressClassifier.IsReachableAt(each, local));
        if (address is null && ClientCertificate is null)
            return;

        using PeriodicTimer timer = new(CheckInterval, clock);
        do
        {
            RecordExpiry("client", ClientCertificate);
            if (address is null)
                continue;
            using TimeLimit limit = new(HandshakeTimeout, clock, stoppingToken);
            using X509Certificate2? presented =
                await ServerCertificateProbe.ReadAsync(address, local.IdnHost, limit.Token).ConfigureAwait(false);
            RecordExpiry("server", presented);
        }
        while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false));
    }

    private X509Certificate2? ClientCertificate =>
        hostOptions.Value.Tls.CertificateFile?.Current ?? hostOptions.Value.Tls.ClientCertificate;

    private void RecordExpiry(string usage, X509Certificate2? certificate)
    {
        // The application may have disposed a certificate that it is replacing, so check its handle.
        if (certificate is not { Handle: not 0 })
            return;

        DateTimeOffset now = clock.GetUtcNow();
        DateTimeOffset expiry = _expiries[usage] = new DateTimeOffset(certificate.NotAfter).ToUniversalTime();
        if (expiry - now < WarningPeriod
            && now - _warnedAt.GetValueOrDefault(certificate.Thumbprint) >= WarningInterval
            && new WarningFilter(services).Allows(WarningCode.CertificateExpires))
        {
            _warnedAt[certificate.Thumbprint] = now;
            ListeningLog.CertificateExpires(logger, certificate.Subject, expiry);
        }
    }

    private IEnumerable<Measurement<double>> Measure() => _expiries.Select(each => new Measurement<double>(
        (each.Value - clock.GetUtcNow()).TotalSeconds,
        new(ClusterTelemetry.Node, services.GetRequiredService<IClusterCoordinator>().NodeId),
        new(ClusterTelemetry.CertificateUsage, each.Key)));
}
