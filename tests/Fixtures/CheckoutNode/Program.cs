using Catga;
using Catga.AspNetCore;
using Catga.Jobs;
using Catga.Service;
using CheckoutNode;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
bool hangs = builder.Configuration.GetValue<bool>("CarrierHangs");
builder.Services.AddDbContext<CheckoutContext>(options => options.UseNpgsql(builder.Configuration.GetConnectionString("Shop")));
builder.Services.AddCatga().WithDatabase<CheckoutContext>();

// The first digit of an order's ID selects what the carrier does.
builder.Services.AddSingleton<Carrier>(async (orderId, cancellationToken) =>
{
    if (hangs)
    {
        Console.WriteLine("The carrier hangs.");
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
    }

    return $"{orderId}"[0] switch
    {
        '1' => new CatgaError("shop.bad_address", "The carrier does not deliver to this address."),
        '2' => throw new HttpRequestException("The carrier is down."),
        _ => null,
    };
});

await using WebApplication app = builder.Build();
if (builder.Configuration.GetValue<bool>("CreatesTables"))
{
    await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
    await scope.ServiceProvider.GetRequiredService<CheckoutContext>().Database.EnsureCreatedAsync();
}

app.MapPost("/orders/{id}/accept/{seconds}", (Guid id, int seconds, ISender sender, TimeProvider clock) =>
    ReportAsync(sender, new OrderAccepted(id, clock.GetUtcNow().AddSeconds(seconds))));
app.MapPost("/orders/{id}/pay", (Guid id, ISender sender) => ReportAsync(sender, new PaymentReceived(id)));
app.MapPost("/orders/{id}/reserve", (Guid id, ISender sender) => ReportAsync(sender, new StockReserved(id)));
app.MapGet("/outcomes", (CheckoutContext shop, CancellationToken cancellationToken) => shop.ReadOutcomesAsync(cancellationToken));
app.MapGet("/runs/{state}", async (JobRunState state, IJobScheduler jobs) =>
    (await jobs.FindRunsAsync(new() { State = state })).GetValueOrThrow().Count);
app.MapPost("/retry", async (IJobScheduler jobs) => (await jobs.RetryRunsAsync(new())).GetValueOrThrow());
await app.RunAsync();

static async Task<IResult> ReportAsync(ISender sender, INotification fact) =>
    (await sender.SendAsync(new ReportFact(fact))).ToHttpResult();
