using Catga;
using Catga.Cluster;
using Catga.Cluster.Mediator;
using MediatorNode;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ISender = Mediator.ISender;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Critical);
builder.Services.AddMediator();
builder.Services.AddMediatorCluster();

WebApplication app = builder.Build();
app.UseExceptionHandler(new ExceptionHandlerOptions { ExceptionHandler = AnswerAsync });
app.MapGet("/leader", (IClusterCoordinator cluster) => cluster.LeaderEndpoint ?? "none");
app.MapGet("/node", async (ISender sender) => await sender.Send(new GetNode()));
app.MapPost("/orders/{item}", async (string item, ISender sender) => await sender.Send(new PlaceOrder(item)));
app.MapPost("/echo/{id}", async (Guid id, ISender sender) => await sender.Send(new EchoId { MessageId = id }));
app.MapPost("/close", async (ISender sender) => await sender.Send(new CloseShop()));
app.MapPost("/reserve", async (string? tenant, ISender sender) =>
    await sender.Send(new ReserveItem("tea") { Tenant = tenant }));
app.Run();

// A refusal of the cluster arrives as an exception, as the users of Mediator expect it.
static Task AnswerAsync(HttpContext context)
{
    Exception? failure = context.Features.Get<IExceptionHandlerFeature>()?.Error;
    context.Response.StatusCode = failure is CatgaException { Error.Code: ClusterErrorCodes.NotLeader }
        ? StatusCodes.Status421MisdirectedRequest
        : StatusCodes.Status500InternalServerError;
    return context.Response.WriteAsync(failure?.Message ?? "");
}
