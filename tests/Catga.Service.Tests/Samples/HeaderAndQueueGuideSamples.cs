using Catga.AspNetCore;
using Catga.RabbitMQ;
using Catga.Service.Tests.Events.Context;

namespace Catga.Service.Tests.Samples;

/// <summary>The lines of the guides about headers and queues. They are compiled, and not run.</summary>
internal static class HeaderAndQueueGuideSamples
{
    internal static void NameHeader(WebApplicationBuilder builder, WebApplication app)
    {
        builder.Services.AddContextHeaders("x-tenant-id");
        builder.Services.AddScoped<Tenant>().AddContextHook<TenantContextHook>();
        app.UseContextHeaders();
    }

    internal static void LimitQueue(WebApplicationBuilder builder)
    {
        builder.Services.UseRabbitMq(bus =>
        {
            RabbitMqQueueOptions mails = bus.ForQueue("confirm-order");
            mails.MaxParallelMessages = 2;
            mails.RetryDelays = [TimeSpan.FromMinutes(1), TimeSpan.FromHours(1)];
        });
    }

    internal static void RouteMessage(WebApplicationBuilder builder)
    {
        builder.Services.UseRabbitMq(bus =>
        {
            RabbitMqMessageOptions<ParcelRouted> routed = bus.ForMessage<ParcelRouted>();
            routed.Exchange = "parcels";
            routed.ExchangeType = "direct";
            routed.RoutingKey = parcel => parcel.Country;
            routed.BindingKeys = ["fr", "be"];
        });
    }

    internal sealed record ParcelRouted(string Country) : INotification;
}
