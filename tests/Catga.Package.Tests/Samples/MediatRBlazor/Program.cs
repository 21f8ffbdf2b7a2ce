using MediatRBlazor;
using Microsoft.AspNetCore.Components.Web;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddMediatR(setup => setup.RegisterServicesFromAssemblyContaining<Count>());
await using WebApplication app = builder.Build();

// The test adds the line from the guide here.
await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
await using HtmlRenderer renderer = new(scope.ServiceProvider, app.Services.GetRequiredService<ILoggerFactory>());
Console.WriteLine(await renderer.Dispatcher.InvokeAsync(
    async () => (await renderer.RenderComponentAsync<Counter>()).ToHtmlString()));
