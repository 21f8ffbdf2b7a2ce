using Catga;
using Catga.Service;
using Microsoft.EntityFrameworkCore;
using Signups;

HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
builder.Logging.AddFilter("Microsoft.EntityFrameworkCore", LogLevel.Warning);
builder.Services.AddDbContext<SignupsContext>(options =>
    options.UseSqlite(builder.Configuration.GetConnectionString("Signups") ?? SignupsContext.LocalDatabase));
builder.Services.AddCatga().WithDatabase<SignupsContext>();
await builder.Build().RunAsync();
