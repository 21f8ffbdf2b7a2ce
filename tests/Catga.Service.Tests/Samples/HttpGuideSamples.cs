using Catga.AspNetCore;
using Catga.Cluster;
using Catga.Raft.Hosting;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Catga.Service.Tests.Samples;

/// <summary>The code that the guides show about HTTP. <c>CodeSampleSourceTests</c> compares it with the pages.</summary>
internal static class HttpGuideSamples
{
    internal static void Map(WebApplication app)
    {
        app.MapGet<WatchPrices>("/items/{item}/prices");

        app.MapPost("/orders", async (OrderForm form, IdempotencyKey key, ISender sender) =>
            (await sender.SendAsync(form.ToCommand(key.Id)))
                .ToHttpResult(order => TypedResults.Created($"/orders/{order.Id}", order)));
    }

    internal static void SetUpClient(WebApplicationBuilder builder)
    {
        builder.Services.AddHttpClient(ForwardingOptions.HttpClientName)
            .ConfigurePrimaryHttpMessageHandler(() => new SocketsHttpHandler { SslOptions = { /* … */ } });
    }

    internal static void SetUpCertificate(WebApplicationBuilder builder)
    {
        CertificateFile certificate = new("/etc/tls/tls.crt", "/etc/tls/tls.key");
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.ConfigureHttpsDefaults(https =>
        {
            // Only for mutual TLS: the server accepts all certificates, and ValidateClient decides which of them are nodes.
            https.ClientCertificateMode = ClientCertificateMode.AllowCertificate;
            https.AllowAnyClientCertificate();

            certificate.ApplyTo(https);
        }));
        builder.Services.Configure<RaftHostOptions>(options => options.Tls.CertificateFile = certificate);
    }

    [Authorize(Roles = "admin")]
    internal sealed record DeleteItem(int Id) : ICommand;

    internal sealed record BuyTicket(
        Guid MessageId, string Seat, [FromUserClaim] string User, [FromUserClaim("tenant")] Guid Tenant)
        : ICommand<Guid>, IIdentified;

    internal sealed record WatchPrices(string Item) : IStreamRequest<Price>;

    internal sealed record FindItems(string Word, int Page = 1) : IQuery<Item[]>;
    internal sealed record AddToShop(string Shop, string Name) : ICommand;
    internal sealed record EditItem(int Id, string Name, string? Note = null) : ICommand;
    internal sealed record MoveItem(int Id, Address Address) : ICommand;
    internal sealed record SendItem(string Name, [FromHeader(Name = "X-Customer")] string Customer, [FromQuery] bool Express)
        : ICommand;
    internal sealed record AddPhoto(int Id, string Title, IFormFile File) : ICommand;

    internal sealed record Item(int Id);

    internal sealed record Price(decimal Amount);

    internal sealed record Address(string City);

    private sealed record FindItem(int Id) : IQuery<Item>;

    private sealed record OrderItem(Guid MessageId, string Name) : ICommand<Item>, IIdentified;

    private sealed record OrderForm(string Name)
    {
        internal OrderItem ToCommand(Guid id) => new(id, Name);
    }

    private sealed class ItemsController(ISender sender) : ControllerBase
    {
        [HttpGet("{id}")]
        public async Task<IResult> Get(int id) => (await sender.SendAsync(new FindItem(id))).ToHttpResult();
    }
}
