// The program reads the sections Catga and Jobs itself, with names and formats of its own.
// Release: 19c72f5
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder($"Catga:Database={NewSqlite()}", "Catga:Outbox:Timeout=45", "Jobs:KeptRuns=0");
builder.Services.AddShop(builder.Configuration["Catga:Database"]!).AddJobs(jobs => jobs.KeptRuns = 5);
builder.Services.Configure<OutboxRelayOptions>(relay =>
    relay.Timeout = TimeSpan.FromSeconds(builder.Configuration.GetValue<int>("Catga:Outbox:Timeout")));

WebApplication app = await StartAsync<Shop>(builder.Build());

Assert.Equal(45, app.Services.GetRequiredService<IOptions<OutboxRelayOptions>>().Value.Timeout.TotalSeconds);
Assert.Equal(5, app.Services.GetRequiredService<IOptions<JobOptions>>().Value.KeptRuns);
