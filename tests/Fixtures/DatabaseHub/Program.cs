using Catga;
using Catga.Service;
using DatabaseHub;
using DeviceHub.Devices;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddDbContextPool<HubContext>(options => options.UseNpgsql(builder.Configuration["Database"]));
builder.Services.AddCatga().WithDatabase<HubContext>().UseLeader();
builder.AddDevices();

WebApplication app = builder.Build();
app.MapDevices();
app.MapGet("/receipts", (HubContext database) => database.Receipts.Select(receipt => receipt.Text).ToArrayAsync());
await using (AsyncServiceScope scope = app.Services.CreateAsyncScope())
    await scope.ServiceProvider.GetRequiredService<HubContext>().Database.EnsureCreatedAsync();
await app.RunAsync();
