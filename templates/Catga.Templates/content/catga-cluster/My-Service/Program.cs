using Catga.Store;
using My_Service;

// If the arguments name a command for operators, such as "status" or "backup", it runs instead of the service.
if (await OperatorCommands.TryRunAsync(args) is { } exitCode)
    return exitCode;

// Without settings, the node runs alone. launchSettings.json has the settings of three nodes.
WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddCatga().WithReplicatedStore();

WebApplication app = builder.Build();
app.MapPost<CountVisit>("/pages/{page}/visits");
app.MapGet<GetVisits>("/pages/{page}/visits");
app.MapStoreBackup();
app.Run();
return 0;
