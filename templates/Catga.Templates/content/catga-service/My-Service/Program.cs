using My_Service;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddDbContext<ShopContext>(options =>
{
    if (builder.Configuration.GetConnectionString("Postgres") is { Length: > 0 } postgres)
        options.UseNpgsql(postgres);
    else
        options.UseSqlite(builder.Configuration.GetConnectionString("Sqlite"));
});
builder.Services.AddCatga().WithDatabase<ShopContext>();

WebApplication app = builder.Build();

// This creates a new database, but never changes one. Use migrations as soon as you have data to keep, or
// replicas that start at the same time.
await using (AsyncServiceScope scope = app.Services.CreateAsyncScope())
    await scope.ServiceProvider.GetRequiredService<ShopContext>().Database.EnsureCreatedAsync();

app.MapPost<PlaceOrder>("/orders");
app.MapGet<ListOrders>("/orders");

// Outside Development, the dashboard denies access until you add RequireAuthorization("your policy").
app.MapCatgaDashboard("/catga");
app.Run();
