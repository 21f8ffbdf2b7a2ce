using Catga;
using Catga.AspNetCore;
using My_Service;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddCatga();
builder.Services.AddCatgaExceptionHandler();

// In Development, the answer of a request that fails contains the exception.
if (builder.Environment.IsDevelopment())
{
    builder.Services.AddProblemDetails(options => options.CustomizeProblemDetails =
        problem => problem.ProblemDetails.Detail ??= problem.Exception?.ToString());
}

WebApplication app = builder.Build();
app.UseExceptionHandler();
app.MapGet<SayHello>("/hello/{name}");
app.Run();
