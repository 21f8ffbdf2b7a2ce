using Catga;
using Catga.AspNetCore;
using Catga.Dashboard;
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
builder.Services.AddScoped<InvoiceReports>().AddAuthorization();

// The first digit of an order's ID selects what the carrier does.
builder.Services.AddSingleton<Carrier>(async (orderId, cancellationToken) =>
{
    if (hangs || $"{orderId}"[0] == 'f')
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

app.MapPost("/orders/{id}/accept/{seconds}", (Guid id, int seconds, string? customer, ISender sender, TimeProvider clock) =>
    ReportAsync(sender, new OrderAccepted(id, clock.GetUtcNow().AddSeconds(seconds).ToOffset(TimeSpan.FromHours(2)), customer)));
app.MapPost("/orders/{id}/pay", (Guid id, ISender sender) => ReportAsync(sender, new PaymentReceived(id)));
app.MapPost("/orders/{id}/reserve", (Guid id, ISender sender) => ReportAsync(sender, new StockReserved(id)));
app.MapGet("/outcomes", (CheckoutContext shop, CancellationToken cancellationToken) => shop.ReadOutcomesAsync(cancellationToken));
app.MapGet("/runs/{state}", async (JobRunState state, string? text, IJobScheduler jobs) =>
    (await jobs.FindRunsAsync(new() { State = state, Text = text })).GetValueOrThrow().Count);
app.MapPost("/queues/{name}/{isPaused}", async (string name, bool isPaused, IJobScheduler jobs) =>
    (isPaused ? await jobs.PauseQueueAsync(name) : await jobs.ResumeQueueAsync(name)).ToHttpResult());
app.MapPost("/customers/{name}/block", (string name, ISender sender) => ReportAsync(sender, new CustomerBlocked(name)));
app.MapGet("/checkouts/stuck", (DateTimeOffset before, CheckoutContext shop, CancellationToken cancellationToken) =>
    shop.Checkouts.Where(checkout => checkout.Deadline < before).ToListAsync(cancellationToken));
app.MapPost("/batches/{id}", async (Guid id, int[] invoices, IJobScheduler jobs) =>
{
    IEnumerable<SendInvoice> items = invoices.Select(invoice => new SendInvoice(invoice));
    return (await jobs.EnqueueBatchAsync(items, then: new ReportBatch(id), id)).ToHttpResult();
});
app.MapGet("/batches/{id}", async (Guid id, IJobScheduler jobs) => (await jobs.GetBatchAsync(id)).ToHttpResult());
app.MapPost("/batches/{id}/stop", async (Guid id, IJobScheduler jobs) => (await jobs.StopBatchAsync(id)).ToHttpResult());

// Fires a timer now, so that no test waits for a deadline.
app.MapPost("/expire/{command}/{text}", async (string command, string text, IJobScheduler jobs) =>
    (await jobs.FindRunsAsync(new() { Name = $"CheckoutNode.{command}", Text = text, State = JobRunState.Waiting })).GetValueOrThrow() is [var timer]
        ? (await jobs.StartRunAsync(timer.Id)).ToHttpResult()
        : Results.NotFound());
app.MapCatgaDashboard().RequireAuthorization(policy => policy.RequireAssertion(_ => true));
await app.RunAsync();

static async Task<IResult> ReportAsync(ISender sender, INotification fact) =>
    (await sender.SendAsync(new ReportFact(fact))).ToHttpResult();
