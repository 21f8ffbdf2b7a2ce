using Catga.EntityFrameworkCore.Tests.Databases;
using Catga.Store;
using Catga.TestKit.Databases;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OutboxShop;

namespace Catga.EntityFrameworkCore.Tests.Registration;

public sealed class TableAndStoreRegistrationTests(DatabaseServersFixture servers)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public void All_table_types_are_public_so_that_a_compiled_model_can_reference_them()
    {
        ModelBuilder model = new ModelBuilder().UseCatga();

        Type?[] types =
        [
            .. model.Model.GetEntityTypes().SelectMany(table => table.GetProperties()).SelectMany(column =>
                new[] { column.DeclaringType.ClrType, column.ClrType, column.GetValueConverter()?.GetType() }),
        ];

        Assert.NotEmpty(types);
        Assert.All(types.OfType<Type>(), type => Assert.True(type.IsVisible, type.Name));
    }

    [Fact]
    public void The_replicated_store_and_the_Entity_Framework_store_cannot_be_registered_together()
    {
        IServiceCollection first = new ServiceCollection().AddReplicatedStore();
        IServiceCollection second = new ServiceCollection().AddCatgaEntityFramework<ShopContext>();

        InvalidOperationException one =
            Assert.Throws<InvalidOperationException>(() => first.AddCatgaEntityFramework<ShopContext>());
        InvalidOperationException other = Assert.Throws<InvalidOperationException>(() => second.AddReplicatedStore());

        Assert.Contains("remove AddReplicatedStore", one.Message);
        Assert.Contains("AddCatgaEntityFramework", other.Message);
    }

    [Fact]
    public async Task An_application_without_the_tables_in_its_model_does_not_start()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddDbContext<EmptyContext>(options => options.UseSqlite("Data Source=:memory:"));
        builder.Services.AddCatgaEntityFramework<EmptyContext>();
        using IHost host = builder.Build();

        InvalidOperationException error =
            await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync(TestToken));

        Assert.Contains("Call modelBuilder.UseCatga() in OnModelCreating", error.Message);
    }

    [Theory]
    [EveryDatabase]
    public async Task The_tables_can_be_added_to_an_existing_database(DatabaseKind kind)
    {
        await using DatabaseTestApplication database = DatabaseTestApplication.Create(servers, kind);
        string[] tables = ["CatgaOutbox", "CatgaReplies", "CatgaFences"];
        string quote = kind == DatabaseKind.MariaDb ? "`" : "\"";
        string drop = string.Concat(tables.Select(table => $"DROP TABLE {quote}{table}{quote};"));
        await database.ReadAsync(shop => shop.Database.ExecuteSqlRawAsync(drop, TestToken));

        string script = await database.ReadAsync(shop => Task.FromResult(shop.GenerateCatgaScript()));
        for (int time = 0; time < 2; time++)
        {
            await database.ReadAsync(async shop =>
            {
                await shop.CreateCatgaTablesAsync(TestToken);
                return 0;
            });
        }

        Assert.All(tables, table => Assert.Contains(table, script));
        Assert.DoesNotContain("Orders", script);
        Assert.True((await database.SendAsync(new PlaceOrder(Guid.NewGuid(), "tea"))).IsSuccess);
    }

    [Theory]
    [EveryDatabase]
    public async Task The_tables_of_the_first_release_are_unchanged_so_that_a_migration_only_adds(DatabaseKind kind)
    {
        await using DatabaseTestApplication database = DatabaseTestApplication.Create(servers, kind);
        using StreamReader first = new(typeof(TableAndStoreRegistrationTests).Assembly.GetManifestResourceStream($"{kind}.sql")!);

        string script = await database.ReadAsync(shop => Task.FromResult(shop.GenerateCatgaScript()));

        Assert.All(
            (await first.ReadToEndAsync(TestToken)).Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
            statement => Assert.Contains($"{statement};", script));
    }

    private sealed class EmptyContext(DbContextOptions<EmptyContext> options) : DbContext(options);
}
