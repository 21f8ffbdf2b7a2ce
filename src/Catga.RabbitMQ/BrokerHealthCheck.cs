using Catga.RabbitMQ.Connections;
using Catga.RabbitMQ.Receiving;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.RabbitMQ;

/// <summary>Reports whether the service can send and receive messages.</summary>
internal sealed class BrokerHealthCheck(BrokerConnection connection, FailedMessageMover mover) : IHealthCheck
{
    internal const string Name = "rabbitmq";

    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult((connection.Problem ?? mover.Problem) is { } problem
            ? new HealthCheckResult(context.Registration.FailureStatus, problem)
            : HealthCheckResult.Healthy("The service is connected"));
}
