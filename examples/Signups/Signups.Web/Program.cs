using Catga;
using Catga.AspNetCore;
using Catga.Dashboard;
using Catga.Service;
using Microsoft.EntityFrameworkCore;
using Signups;
using Signups.Web;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.EntityFrameworkCore", LogLevel.Warning);
builder.Services.AddDbContext<SignupsContext>(options =>
    options.UseSqlite(builder.Configuration.GetConnectionString("Signups") ?? SignupsContext.LocalDatabase));
builder.Services.AddCatga().WithDatabase<SignupsContext>();

WebApplication app = builder.Build();

// This creates a new database, but never changes one. Use migrations as soon as you have data to keep.
await using (AsyncServiceScope scope = app.Services.CreateAsyncScope())
    await scope.ServiceProvider.GetRequiredService<SignupsContext>().Database.EnsureCreatedAsync();

app.MapPost<SignUp>("/members");
app.MapGet("/members", (SignupsContext signups, CancellationToken cancellationToken) =>
    signups.Members.AsNoTracking().ToArrayAsync(cancellationToken));
app.MapCatgaDashboard("/catga");
await app.RunAsync();
