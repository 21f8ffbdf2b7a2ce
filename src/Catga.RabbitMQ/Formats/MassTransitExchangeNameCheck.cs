using Catga.Messaging;
using Catga.Startup;
using Microsoft.Extensions.Options;

namespace Catga.RabbitMQ.Formats;

/// <summary>Reports the types whose exchange differs between releases because of a MassTransit attribute.</summary>
internal sealed class MassTransitExchangeNameCheck(
    IMessageRegistry registry, IOptions<RabbitMqOptions> options, CoreDefaults defaults) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        RabbitMqOptions bus = options.Value;
        if (!bus.UsesMassTransit || defaults.TrustsExchangeNames)
            return default;

        IEnumerable<Type> types = registry.Names.SelectMany(name =>
            registry.TryGetType(name, out Type? type) ? MassTransitNames.BasesOf(type).Prepend(type) : []);
        foreach (Type type in types.Distinct().Where(each => bus.FindRouting(each)?.Exchange is null))
        {
            if (MassTransitNames.FindEntityName(type) is not null
                || (bus.NameOf is null && MassTransitNames.Of(type) != MassTransitNames.WithoutUrn(type)))
            {
                report.Warn(
                    WarningCode.ExchangeFromAttribute,
                    $"[EntityName] or [MessageUrn] determines the exchange of {TypeNames.Of(type)}. Services that "
                    + "run Catga Preview 2 ignore these attributes, so update the receivers before the senders. To "
                    + $"choose the exchange yourself, set RabbitMqOptions.ForMessage<{TypeNames.Of(type)}>()"
                    + ".Exchange.");
            }
        }

        return default;
    }
}
