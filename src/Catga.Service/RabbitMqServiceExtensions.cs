using Catga.RabbitMQ;

namespace Catga.Service;

/// <summary>Connects a service to a message broker.</summary>
public static class RabbitMqServiceExtensions
{
    private const string DefaultName = "RabbitMq";

    /// <summary>
    /// Publishes outbox messages to RabbitMQ, receives messages marked with <see cref="FromBusAttribute"/>, and adds
    /// the broker health check.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Configures the options.</param>
    /// <param name="connectionName">
    /// The name of the broker's connection string in <c>ConnectionStrings</c>. Default: <c>RabbitMq</c>, or else the
    /// only connection string that begins with <c>amqp</c>.
    /// </param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection UseRabbitMq(
        this IServiceCollection services, Action<RabbitMqOptions>? configure = null, string? connectionName = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddRabbitMq(configure);
        services.AddOptions<RabbitMqOptions>().Configure<IConfiguration>((options, configuration) =>
            options.Broker = FindBroker(configuration, connectionName) ?? options.Broker);
        CommonServiceRegistrar.AddHealthCheckOnce(
            services, "rabbitmq", static health => health.AddRabbitMqHealthCheck());
        return services.IdleDuringBuild();
    }

    // An address can contain a password, so the messages name only its setting.
    private static Uri? FindBroker(IConfiguration configuration, string? name)
    {
        IConfigurationSection addresses = configuration.GetSection("ConnectionStrings");
        IConfigurationSection named = addresses.GetSection(name ?? DefaultName);
        IConfigurationSection[] found = name is not null || named.Value is { Length: > 0 }
            ? [named]
            : [.. addresses.GetChildren().Where(IsForBroker)];
        return found switch
        {
            [] => null,
            [var only] => Read(only) ?? throw new InvalidOperationException(
                $"{only.Path} must be the broker address, such as amqp://user:password@host."),
            _ => throw new InvalidOperationException(
                $"Multiple settings specify a broker: {string.Join(", ", found.Select(each => each.Path))}. Choose one "
                + "with UseRabbitMq(connectionName: \"…\")."),
        };
    }

    private static bool IsForBroker(IConfigurationSection setting) =>
        setting.Value?.StartsWith("amqp", StringComparison.OrdinalIgnoreCase) == true;

    private static Uri? Read(IConfigurationSection setting) =>
        Uri.TryCreate(setting.Value, UriKind.Absolute, out Uri? broker) && broker.Scheme is "amqp" or "amqps"
            ? broker
            : null;
}
