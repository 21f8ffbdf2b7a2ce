using Catga;
using Catga.AspNetCore;
using Catga.EntityFrameworkCore;
using Catga.Service;
using Microsoft.EntityFrameworkCore;
using OpenTelemetry;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Shipping;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.EntityFrameworkCore", LogLevel.Warning);
builder.Services.AddDbContext<ShippingContext>(options =>
    options.UseSqlite(builder.Configuration["Sqlite"] ?? "Data Source=shipping.db"));

// The outbox sends messages to the broker, and commands with [FromBus] come from there.
builder.Services.AddCatga().WithDatabase<ShippingContext>()
    .UseRabbitMq(bus =>
    {
        bus.Broker = builder.Configuration.GetValue<Uri>("RabbitMq") ?? bus.Broker;
        bus.Queue = "Shipping";
    });
if (args.Contains("--otlp"))
{
    builder.Services.AddOpenTelemetry()
        .ConfigureResource(resource => resource.AddService("shipping"))
        .WithTracing(tracing => tracing.AddAspNetCoreInstrumentation().AddCatgaInstrumentation())
        .UseOtlpExporter();
}

await using WebApplication app = builder.Build();
await using (AsyncServiceScope scope = app.Services.CreateAsyncScope())
{
    ShippingContext shipping = scope.ServiceProvider.GetRequiredService<ShippingContext>();
    await shipping.Database.EnsureCreatedAsync();
    await shipping.CreateCatgaTablesAsync(); // The file of an earlier version has fewer tables.
}

app.MapPost<OrderParcel>("/parcels");
app.MapGet<ListParcels>("/parcels");
await app.RunAsync();
