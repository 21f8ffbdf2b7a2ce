using Catga;
using Catga.Cluster.DependencyInjection;
using Catga.Messaging;
using Catga.Store;
using ClusterNode;

WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(args);
builder.Services.AddCatga();
builder.Services.AddCatgaCluster();
builder.Services.AddReplicatedStore();
builder.Services.AddHealthChecks().AddClusterHealthCheck();

// Without reflection, the types that leave the process need a JsonSerializerContext.
builder.Services.Configure<MessageSerializerOptions>(
    options => options.Json.TypeInfoResolverChain.Insert(0, VisitsJson.Default));

WebApplication app = builder.Build();
app.MapHealthChecks("/health");
app.MapPost("/visits", async (IMediator mediator, CancellationToken cancellationToken) =>
{
    CatgaResult<Visits> visits = await mediator.SendAsync(new CountVisit(), cancellationToken);
    return visits.IsSuccess
        ? Results.Text($"{visits.Value.Count} on {visits.Value.Node}")
        : Results.Text(visits.Error.Message, statusCode: StatusCodes.Status503ServiceUnavailable);
});
app.MapPost("/deposits/{id}/{amount}", async (Guid id, int amount, IMediator mediator) =>
{
    CatgaResult<ErrorOr.ErrorOr<int>> result = await mediator.SendAsync(new Deposit(id, amount));
    return result.FindError()?.Code ?? $"{result.Value.Value}";
});
app.Run();
