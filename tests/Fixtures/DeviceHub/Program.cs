using Catga;
using Catga.AspNetCore;
using Catga.Service;
using DeviceHub;
using DeviceHub.Devices;
using Microsoft.AspNetCore.Builder;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddCatga().WithReplicatedStore();
builder.AddDevices();

WebApplication app = builder.Build();
app.MapDevices();
app.MapGet<ListReceipts>("/receipts");
await app.RunAsync();
