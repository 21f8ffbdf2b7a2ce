using Microsoft.Extensions.Hosting;

namespace Catga.RabbitMQ.Load.Libraries;

/// <summary>A library that connects two services: one sells, and the other one sends parcels.</summary>
internal interface IBrokerLibrary
{
    /// <summary>The name of the queue between the services. Each library has its own.</summary>
    string Queue { get; }

    /// <summary>Creates the service that places orders.</summary>
    IHost BuildSender();

    /// <summary>Creates the service that receives the orders, 16 at once, and saves a parcel for each.</summary>
    IHost BuildReceiver();

    /// <summary>Saves an order and its message in one transaction.</summary>
    Task PlaceOrderAsync(IServiceProvider services, long number);
}
