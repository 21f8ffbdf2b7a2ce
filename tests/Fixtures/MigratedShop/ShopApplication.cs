using Catga;
using Catga.AspNetCore;
using MediatRShop;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace MigratedShop;

public static class ShopApplication
{
    public static WebApplication Create()
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<Journal>().AddSingleton<OrderTable>().AddScoped<OrderSession>();
        builder.Services.AddCatga();
        builder.Services.AddNotificationPublisher<StopAtFirstFailurePublisher>();

        WebApplication app = builder.Build();
        app.MapGet("/journal", (Journal journal) => journal.Lines);
        app.MapPost("/orders", async (PlaceOrder order, ISender sender) =>
            (await sender.SendAsync(order)).ToHttpResult());
        app.MapGet("/orders/{id}", async (int id, ISender sender) =>
            (await sender.SendAsync(new GetOrder(id))).ToHttpResult());
        app.MapDelete("/orders/{id}", async (int id, ISender sender) =>
            (await sender.SendAsync(new CancelOrder(id))).ToHttpResult());
        app.MapGet("/customers/{name}/orders", (string name, ISender sender) =>
            sender.StreamAsync(new ListOrders(name)));
        return app;
    }
}
