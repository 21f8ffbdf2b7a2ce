using Autofac;
using Autofac.Extensions.DependencyInjection;
using Catga.AspNetCore;
using Catga.EntityFrameworkCore;
using Catga.Service;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Caching.Memory;
using Npgsql.EntityFrameworkCore.PostgreSQL.Infrastructure;

namespace Catga.Integration.Tests.EntityFrameworkCore.Contexts;

/// <summary>
/// Contexts and registrations that do not fit. Each case finds the message, follows its advice, and sees a success.
/// </summary>
public sealed class ContextAdviceTests : ApplicationTest
{
    [Fact]
    public async Task The_advice_in_each_error_about_a_context_works()
    {
        using Cases cases = new();
        string database = NewPostgres();
        WebApplicationBuilder Begin(string billing = "", Action<NpgsqlDbContextOptionsBuilder>? shop = null, string? server = null)
        {
            WebApplicationBuilder builder = CreateBuilder();
            builder.Logging.AddFilter("Microsoft", LogLevel.None);
            builder.Services.AddMemoryCache().AddDbContext<Shop>(options => options.UseNpgsql(server ?? database, shop));
            builder.Services.AddDbContext<Billing>(options => options.UseNpgsql((server ?? database) + billing, own => own.MapEnum<Kind>("kind")));
            return builder;
        }

        Task<WebApplication> LaunchAsync(WebApplicationBuilder builder)
        {
            builder.Services.AddCatga().WithDatabase<Shop>();
            return StartAsync(builder.Build());
        }

        async Task SendAsync(WebApplication app, IRequest<Unit> command) => (await app.Services.GetRequiredService<ISender>().SendAsync(command)).GetValueOrThrow();
        Task<int> CountAsync(WebApplication app, string text) => InScopeAsync(app, async (Shop shop) => await shop.Rows.CountAsync(row => row.Text == text)
            + await shop.Database.SqlQuery<int>($"""SELECT 1 AS "Value" FROM billing."Invoices" WHERE "Text" = {text}""").CountAsync());

        WebApplication first = Begin().Build();
        await InScopeAsync(first, (Shop shop) => shop.Database.EnsureCreatedAsync());
        await InScopeAsync(first, async (Billing billing) =>
        {
            await billing.GetService<IRelationalDatabaseCreator>().CreateTablesAsync();
            return await billing.Database.ExecuteSqlRawAsync("""INSERT INTO "Rows" ("Text") SELECT 'source' FROM generate_series(1, 5)""");
        });
        await first.DisposeAsync();

        await cases.RunAsync("Autofac", async () =>
        {
            WebApplicationBuilder builder = Begin();
            builder.Host.UseServiceProviderFactory(new AutofacServiceProviderFactory(container => container.RegisterType<Shop>().As<IShop>()));
            Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => LaunchAsync(builder));
            Assert.Matches("^CATGA7402: Another container.*IShop.*GetRequiredService", refusal.Message);

            // The registration in Autofac comes last, so half of the advice changes nothing.
            builder = Begin();
            builder.Host.UseServiceProviderFactory(new AutofacServiceProviderFactory(container => container.RegisterType<Shop>().As<IShop>()));
            builder.Services.AddScoped<IShop>(services => services.GetRequiredService<Shop>());
            Assert.StartsWith("CATGA7402: ", (await Assert.ThrowsAsync<InvalidOperationException>(() => LaunchAsync(builder))).Message);

            builder = Begin();
            builder.Host.UseServiceProviderFactory(new AutofacServiceProviderFactory());
            builder.Services.AddScoped<IShop>(services => services.GetRequiredService<Shop>());
            WebApplication app = await LaunchAsync(builder);
            await SendAsync(app, new Sell("autofac"));
            Assert.Equal(1, await CountAsync(app, "autofac"));
            await app.StopAsync();
        });

        static void Scan(IServiceCollection services) => services.Scan(scan => scan.FromAssemblyOf<Shop>()
            .AddClasses(classes => classes.Where(type => type.DeclaringType == typeof(ContextAdviceTests) && !type.IsAssignableTo(typeof(IHostedService))), publicOnly: false)
            .AsImplementedInterfaces().WithScopedLifetime());

        await cases.RunAsync("A scan after WithDatabase", async () =>
        {
            WebApplicationBuilder builder = Begin();
            builder.Services.AddCatga().WithDatabase<Shop>();
            Scan(builder.Services);
            string refusal = (await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync(builder.Build()))).Message;
            Assert.Contains(": IShop (Shop).", Shorten(refusal));
            Assert.Contains("scan", refusal);
        });

        await cases.RunAsync("A scan before WithDatabase", async () =>
        {
            WebApplicationBuilder builder = Begin();
            Scan(builder.Services);
            WebApplication app = await LaunchAsync(builder);
            await SendAsync(app, new Sell("scanned"));
            Assert.Equal(1, await CountAsync(app, "scanned"));
            await app.StopAsync();
        });

        await cases.RunAsync("A module with its own search path", async () =>
        {
            WebApplication app = await LaunchAsync(Begin(";Search Path=billing"));
            string refusal = (await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync(app, new Bill("path")))).Message;
            Assert.All([refusal, Log.Last(line => line.Contains("Billing is not part"))], advice =>
                Assert.Matches(@"same connection string.*HasDefaultSchema.*\[NotTransactional\], and let them call SaveChangesAsync", advice));
            Assert.DoesNotContain(
                "Remove [NotTransactional]",
                (await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync(app, new BillAlone("path", Saves: false)))).Message);

            await SendAsync(app, new BillAlone("path", Saves: true));
            Assert.Equal(1, await CountAsync(app, "path"));
            await app.StopAsync();
        });

        await cases.RunAsync("A second context with an enum", async () =>
        {
            WebApplication app = await LaunchAsync(Begin());
            await Assert.ThrowsAnyAsync<Exception>(() => SendAsync(app, new Bill("enum")));
            Assert.Equal(1, Logged("Warning", "Billing uses the connection of Shop", "ConfigureDataSource"));
            await app.StopAsync();

            // Npgsql keeps one data source for each connection string.
            app = await LaunchAsync(Begin(shop: shop => shop.ConfigureDataSource(source => source.MapEnum<Kind>("kind")), server: $"{database};Timeout=16"));
            await SendAsync(app, new Bill("enum"));
            Assert.Equal(1, await CountAsync(app, "enum"));
            await app.StopAsync();
        });

        await cases.RunAsync("A command for each row of a stream", async () =>
        {
            WebApplication app = await LaunchAsync(Begin());
            await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
            ISender sender = scope.ServiceProvider.GetRequiredService<ISender>();
            Assert.Contains("service scope of its own", (await Assert.ThrowsAsync<InvalidOperationException>(async () =>
            {
                await foreach (Row row in sender.StreamAsync(new ReadRows()))
                    _ = await sender.SendAsync(new Copy());
            })).Message);

            await foreach (Row row in sender.StreamAsync(new ReadRows()))
                await SendAsync(app, new Copy());
            Assert.Equal(5, await CountAsync(app, "copy"));
            await app.StopAsync();
        });

        await cases.RunAsync("Tables from a hosted service", async () =>
        {
            string empty = NewPostgres();
            await using (Billing creator = new(new DbContextOptionsBuilder<Billing>().UseNpgsql(empty).Options))
                await creator.GetService<IRelationalDatabaseCreator>().CreateAsync();
            WebApplicationBuilder builder = Begin(server: empty);
            builder.Services.AddHostedService<SlowCreator>();
            Assert.Contains("do it in StartAsync", (await Assert.ThrowsAsync<InvalidOperationException>(() => LaunchAsync(builder))).Message);

            (builder = Begin(server: empty)).Services.AddHostedService<Creator>();
            await (await LaunchAsync(builder)).StopAsync();
        });

        await cases.RunAsync("A GET with a transaction", async () =>
        {
            WebApplicationBuilder builder = Begin();
            builder.Services.AddCatga().WithDatabase<Shop>();
            WebApplication app = builder.Build();
            app.UseDeveloperExceptionPage();
            app.MapGet<Show>("/plain");
            app.MapGet<ShowQuery>("/query");
            using HttpClient client = ClientOf(await StartAsync(app));
            using HttpResponseMessage refused = await client.GetAsync("/plain");
            Assert.Equal(HttpStatusCode.InternalServerError, refused.StatusCode);
            Assert.Matches("CATGA7502.*make the request an IQuery<T>", await refused.Content.ReadAsStringAsync());

            Assert.Contains("****", await client.GetStringAsync("/query"));
            Assert.Equal(0, await CountAsync(app, "****"));
            await app.StopAsync();
        });

        await cases.RunAsync(
            "A behavior with a cache", async () => Assert.NotEqual(0, Logged("Information", "run inside of transactions", "Evicting")));
    }

    internal enum Kind
    {
        Credit,
    }

    internal sealed class Row
    {
        public int Id { get; set; }

        public required string Text { get; set; }
    }

    internal sealed class Invoice
    {
        public int Id { get; set; }

        public required string Text { get; set; }

        public Kind Kind { get; set; }
    }

    internal interface IShop
    {
        DbSet<Row> Rows { get; }
    }

    internal sealed class Shop(DbContextOptions<Shop> options) : DbContext(options), IShop
    {
        public DbSet<Row> Rows => Set<Row>();

        protected override void OnModelCreating(ModelBuilder model) => model.UseCatga();
    }

    internal sealed class Billing(DbContextOptions<Billing> options) : DbContext(options)
    {
        public DbSet<Invoice> Invoices => Set<Invoice>();

        protected override void OnModelCreating(ModelBuilder model) => model.Entity<Invoice>().ToTable("Invoices", "billing");
    }

    internal sealed class Creator(IServiceProvider services) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken)
        {
            await using AsyncServiceScope scope = services.CreateAsyncScope();
            await scope.ServiceProvider.GetRequiredService<Shop>().Database.EnsureCreatedAsync(cancellationToken);
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    /// <summary>Has not created the tables yet when the start looks for them.</summary>
    internal sealed class SlowCreator : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken cancellationToken) => Task.Delay(Timeout.Infinite, cancellationToken);
    }

    internal sealed record Sell(string Text) : ICommand;

    internal sealed record Bill(string Text) : ICommand;

    internal sealed record BillAlone(string Text, bool Saves) : ICommand;

    internal sealed record Copy : ICommand;

    internal sealed record ReadRows : IStreamRequest<Row>;

    internal sealed record Show : IRequest<Row>;

    internal sealed record ShowQuery : IQuery<Row>;

    [PipelineBehavior(typeof(Evicting<,>))]
    internal sealed class SellHandler(IShop shop) : IRequestHandler<Sell>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(Sell command, CancellationToken cancellationToken)
        {
            shop.Rows.Add(new() { Text = command.Text });
            return Unit.Value;
        }
    }

    internal sealed class BillHandler(Billing billing) : IRequestHandler<Bill>, IRequestHandler<Copy>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(Bill command, CancellationToken cancellationToken)
        {
            billing.Invoices.Add(new() { Text = command.Text });
            return Unit.Value;
        }

        public async ValueTask<CatgaResult<Unit>> HandleAsync(Copy command, CancellationToken cancellationToken)
        {
            await billing.Database.ExecuteSqlRawAsync("""INSERT INTO billing."Invoices" ("Text", "Kind") VALUES ('copy', 'credit')""", cancellationToken);
            return Unit.Value;
        }
    }

    [NotTransactional]
    internal sealed class BillAloneHandler(Billing billing) : IRequestHandler<BillAlone>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(BillAlone command, CancellationToken cancellationToken)
        {
            billing.Invoices.Add(new() { Text = command.Text });
            if (command.Saves)
                await billing.SaveChangesAsync(cancellationToken);
            return Unit.Value;
        }
    }

    internal sealed class RowsHandler(Shop shop) : IStreamRequestHandler<ReadRows, Row>, IRequestHandler<Show, Row>, IRequestHandler<ShowQuery, Row>
    {
        public IAsyncEnumerable<Row> HandleAsync(ReadRows request, CancellationToken cancellationToken) =>
            shop.Rows.Where(row => row.Text == "source").AsAsyncEnumerable();

        public ValueTask<CatgaResult<Row>> HandleAsync(Show request, CancellationToken cancellationToken) => HandleAsync(new ShowQuery(), cancellationToken);

        public async ValueTask<CatgaResult<Row>> HandleAsync(ShowQuery request, CancellationToken cancellationToken)
        {
            Row row = await shop.Rows.FirstAsync(cancellationToken);
            row.Text = "****";
            return row;
        }
    }

    internal sealed class Evicting<TRequest, TResponse>(IMemoryCache cache) : IPipelineBehavior<TRequest, TResponse>
    {
        public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(TRequest request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<TRequest, TResponse>
        {
            CatgaResult<TResponse> result = await next.InvokeAsync(request, cancellationToken);
            cache.Remove("rows");
            return result;
        }
    }
}
