using System.Collections.Concurrent;
using Catga.AspNetCore;
using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Catga.Messaging;
using Catga.Outbox;
using Microsoft.AspNetCore.Builder;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Dashboard.Tests.Browsing;

/// <summary>An application with a database and without a cluster. It sends e-mails, and writes reports.</summary>
internal sealed class EmailQueueTestApplication(WebApplication application, string folder) : IAsyncDisposable
{
    public Uri Page => new(new Uri(application.Urls.Single()), "/catga");

    public MailServer Server => application.Services.GetRequiredService<MailServer>();

    public IJobScheduler Jobs => application.Services.GetRequiredService<IJobScheduler>();

    public CurrentTenant Tenant => application.Services.GetRequiredService<CurrentTenant>();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public static async Task<EmailQueueTestApplication> StartAsync(params string[] settings)
    {
        string folder = Directory.CreateTempSubdirectory("catga-mailroom-").FullName;
        WebApplicationBuilder builder = WebApplication.CreateBuilder(
        [
            "--environment=Development", "--urls=http://127.0.0.1:0",
            "--Catga:Outbox:FirstRetryDelay=01:00:00", "--Catga:Outbox:MaxRetryDelay=01:00:00", .. settings,
        ]);
        builder.Logging.ClearProviders();
        builder.Services
            .AddSingleton<MailServer>()
            .AddSingleton<TimeProvider, FastTimerClock>()
            .AddDbContext<MailContext>(options => options.UseSqlite($"Data Source={Path.Combine(folder, "mail.db")}"))
            .AddRequestHandler<WriteReport, Unit, WriteReportHandler>()
            .AddRequestHandler<SendInvoice, Unit, SendInvoiceHandler>()
            .AddRequestHandler<SendReminder, Unit, SendReminderHandler>()
            .AddNotificationHandler<CustomerJoined, WelcomeMail>()
            .AddNotificationHandler<CustomerLeft, FarewellMail>()
            .AddCatgaEntityFramework<MailContext>()
            .AddOutboxRelay()
            .AddJobs();
        if (builder.Configuration["hasTenants"] is not null)
            builder.Services.AddTenantFromHeader();
        if (builder.Configuration["decoratesScheduler"] is not null)
        {
            Func<IServiceProvider, object> create = builder.Services.Single(each => each.ServiceType == typeof(IJobScheduler)).ImplementationFactory!;
            builder.Services.AddTransient(provider => SchedulerDecorator.Around(create(provider)));
        }

        WebApplication application = builder.Build();
        await using (AsyncServiceScope scope = application.Services.CreateAsyncScope())
            await scope.ServiceProvider.GetRequiredService<MailContext>().Database.EnsureCreatedAsync(TestToken);
        application.MapCatgaDashboard();
        await application.StartAsync(TestToken);
        return new(application, folder);
    }

    /// <summary>Stores a message in the outbox for each customer.</summary>
    public async Task JoinAsync(IEnumerable<string> customers, TimeSpan delay = default)
    {
        MessageWriter writer = application.Services.GetRequiredService<MessageWriter>();
        await application.Services.GetRequiredService<IOutboxStore>().AppendAsync(
            [.. customers.Select(name => new EnqueuedMessage(writer.Write(new CustomerJoined(name)), delay))],
            TestToken);
    }

    public async Task LeaveAsync(string customer)
    {
        MessageEnvelope left =
            application.Services.GetRequiredService<MessageWriter>().Write(new CustomerLeft(customer));
        await application.Services.GetRequiredService<IOutboxStore>()
            .AppendAsync([new(left, TimeSpan.Zero)], TestToken);
    }

    public async Task ExecuteAsync(string statement)
    {
        await using AsyncServiceScope scope = application.Services.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<MailContext>().Database
            .ExecuteSqlRawAsync(statement, TestToken);
    }

    public async ValueTask DisposeAsync()
    {
        await application.StopAsync(TestToken);
        await application.DisposeAsync();
        SqliteConnection.ClearAllPools();
        Directory.Delete(folder, recursive: true);
    }
}

internal sealed class MailContext(DbContextOptions<MailContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}

/// <summary>Refuses all e-mails until it is repaired.</summary>
internal sealed class MailServer
{
    public volatile bool IsRepaired;

    public ConcurrentQueue<string> Sent { get; } = [];

    public void Send(string customer)
    {
        if (!IsRepaired)
            throw new IOException($"The mail server has refused the e-mail. {CommandAndJobTestApplication.Markup}");
        Sent.Enqueue(customer);
    }
}

internal sealed record CustomerJoined(string Customer) : INotification;

internal sealed class WelcomeMail(MailServer server) : INotificationHandler<CustomerJoined>
{
    public ValueTask HandleAsync(CustomerJoined notification, CancellationToken cancellationToken)
    {
        server.Send(notification.Customer);
        return ValueTask.CompletedTask;
    }
}

internal sealed record CustomerLeft(string Customer) : INotification;

[Background(Queue = "mail", FirstPauseSeconds = 3600)]
[Transactional]
internal sealed class FarewellMail(MailServer server) : INotificationHandler<CustomerLeft>
{
    public ValueTask HandleAsync(CustomerLeft notification, CancellationToken cancellationToken)
    {
        server.Send(notification.Customer);
        return ValueTask.CompletedTask;
    }
}

internal sealed record SendInvoice(string Customer, long Number) : ICommand;

[Background(Queue = "mail", MaxAttempts = 1)]
internal sealed class SendInvoiceHandler(MailServer server) : IRequestHandler<SendInvoice>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(SendInvoice request, CancellationToken cancellationToken)
    {
        server.Send(request.Customer);
        return new(Unit.Value);
    }
}

internal sealed record SendReminder(string Customer) : ICommand;

[Background(Queue = "mail", FirstPauseSeconds = 3600)]
internal sealed class SendReminderHandler(MailServer server) : IRequestHandler<SendReminder>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(SendReminder request, CancellationToken cancellationToken)
    {
        server.Send(request.Customer);
        return new(Unit.Value);
    }
}

internal sealed record WriteReport(int Year) : ICommand;

/// <summary>It ends only when it is stopped.</summary>
internal sealed class WriteReportHandler(CurrentRun run) : IRequestHandler<WriteReport>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(WriteReport request, CancellationToken cancellationToken)
    {
        run.Report(40, "Adding up May");
        await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        return Unit.Value;
    }
}
