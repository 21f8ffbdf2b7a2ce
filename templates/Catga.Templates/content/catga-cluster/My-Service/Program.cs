using Catga;
using Catga.AspNetCore;
using Catga.Cluster.DependencyInjection;
using Catga.Store;
using My_Service;

// If the arguments name a command for operators, such as "status" or "backup", it runs instead of the service.
if (await OperatorCommands.TryRunAsync(args) is { } exitCode)
    return exitCode;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddCatga().UseDefaults(2);
builder.Services.AddCatgaExceptionHandler();

// In Development, the answer of a request that fails contains the exception.
if (builder.Environment.IsDevelopment())
{
    builder.Services.AddProblemDetails(options => options.CustomizeProblemDetails =
        problem => problem.ProblemDetails.Detail ??= problem.Exception?.ToString());
}

// Without settings, the node runs alone. launchSettings.json has the settings of three nodes.
builder.Services.AddCatgaCluster();
builder.Services.AddReplicatedStore();
builder.Services.AddOutboxProcessor();
builder.Services.AddHealthChecks().AddClusterHealthCheck();

WebApplication app = builder.Build();
app.UseExceptionHandler();
app.MapHealthChecks("/health");
app.MapPost<CountVisit>("/pages/{page}/visits");
app.MapGet<GetVisits>("/pages/{page}/visits");
app.MapStoreBackup();
app.Run();
return 0;
