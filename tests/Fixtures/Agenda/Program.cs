using Agenda;
using Catga;
using Catga.Cluster.Database;
using Catga.Cluster.DependencyInjection;
using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Catga.Messaging;
using Catga.RabbitMQ;
using Catga.Store;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
ConfigurationManager settings = builder.Configuration;
builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
if (settings.GetValue<DateTimeOffset?>("Now") is { } now)
    builder.Services.AddSingleton<TimeProvider>(new ShiftedClock(now));
builder.Services.AddCatga();
builder.Services.AddCatgaCluster();
builder.Services.AddOutboxProcessor();
if (settings["Database"] is { } database)
{
    builder.Services.AddDbContextPool<AgendaContext>(options =>
        _ = database.StartsWith("Host=", StringComparison.Ordinal)
            ? options.UseNpgsql(database, server => server.EnableRetryOnFailure())
            : options.UseSqlite(database));
    builder.Services.AddCatgaEntityFramework<AgendaContext>();
    builder.Services.AddDatabaseEngine(options => options.Lease = settings.GetValue("Lease", options.Lease));
    builder.Services.AddScoped<INotes, DatabaseNotes>();
}
else
{
    builder.Services.AddReplicatedStore();
    builder.Services.AddScoped<INotes, StoreNotes>();
}

// By default, this job is not due in any year in which a test reads it.
builder.Services.AddJobs();
builder.Services.AddSchedule(new WriteRun(), settings.GetValue("Interval", TimeSpan.FromDays(36_500)), "regular");

Uri? broker = settings.GetValue<Uri>("RabbitMq");
if (broker is not null)
{
    builder.Services.AddRabbitMq(bus =>
    {
        (bus.Broker, bus.RetryDelays) = (broker, [TimeSpan.FromSeconds(2)]);
        settings.Bind("Bus", bus);
    });
}

await using WebApplication app = builder.Build();
if (settings.GetValue<bool>("CreatesTables"))
{
    await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
    AgendaContext context = scope.ServiceProvider.GetRequiredService<AgendaContext>();
    await context.Database.EnsureCreatedAsync();
    await context.CreateCatgaTablesAsync();
}

app.MapNotes();
app.MapJobs(app.Services.GetRequiredService<IJobScheduler>());
if (broker is not null)
    app.MapQueues(broker, app.Services.GetRequiredService<IFailedDeliveries>());
await app.RunAsync();
