using Catga.Background;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Catga.Outbox;

/// <summary>Runs the relay while the host runs, for a store that belongs to one process.</summary>
internal sealed class OutboxRelayService(
    OutboxRelay relay,
    IOptions<OutboxRelayOptions> options,
    TimeProvider clock,
    ILogger<OutboxRelayService>? logger = null) : BackgroundService
{
    // The store exists only in this process, so there can be no earlier relay with another token.
    private static readonly FencingToken OnlyToken = new(1);

    private readonly ILogger _logger = logger ?? NullLogger<OutboxRelayService>.Instance;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => new RestartingTaskRunner(
        options.Value.FirstRetryDelay,
        (failure, delay) => OutboxLog.StoreFailed(_logger, failure, delay),
        clock,
        relay.Progress).RunAsync(RelayAsync, stoppingToken);

    private async Task RelayAsync(CancellationToken cancellationToken)
    {
        CatgaError? error = await relay
            .RunAsync(OnlyToken, Timeout.InfiniteTimeSpan, whenAccepted: null, cancellationToken).ConfigureAwait(false);
        if (error!.Code != CatgaErrorCodes.Fenced)
            throw new CatgaException(error);
        OutboxLog.RelayStopped(_logger, error.Message);
    }
}
