using Catga.AspNetCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.AspNetCore.Tests;

/// <summary>A small web application on a real port.</summary>
public sealed class ShopWebApplicationFixture : IAsyncLifetime
{
    private readonly WebApplication _app = Build();

    public HttpClient Client { get; } = new();

    public async ValueTask InitializeAsync()
    {
        await _app.StartAsync();
        Client.BaseAddress = new Uri(_app.Urls.Single());
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await _app.DisposeAsync();
    }

    private static WebApplication Build()
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders().SetMinimumLevel(LogLevel.None);
        builder.Services.AddCatga();
        builder.Services.AddCatgaExceptionHandler();
        builder.Services.AddOpenApi();
        builder.Services.AddControllers().AddApplicationPart(typeof(ShopWebApplicationFixture).Assembly);
        builder.Services.Configure<CatgaHttpOptions>(options => options.StatusCodes["shop.sold_out"] = 410);

        WebApplication app = builder.Build();
        app.Urls.Add("http://127.0.0.1:0");
        app.UseExceptionHandler();
        app.MapOpenApi();
        app.MapControllers();
        app.MapGet<FindItem>("/items/{id}");
        app.MapPost<AddItem>("/items", (item, context) =>
            item with { MessageId = IdempotencyKey.Read(context.Request).GetValueOrThrow().Id });
        app.MapPut<RenameItem>("/items/{id}");
        app.MapDelete<DeleteItem>("/items/{id}");
        app.MapPost("/keys", (IdempotencyKey key) => key);
        app.MapGet("/throws/{id}", async (int id, ISender sender) =>
            (await sender.SendAsync(new FindItem(id))).GetValueOrThrow());
        return app;
    }
}

public sealed record Item(int Id, string Name);

public sealed record ItemName(string Name);

public sealed record FindItem(int Id, string? Language = null) : IQuery<Item>;

public sealed record AddItem(string Name, Guid MessageId) : ICommand<Guid>, IIdentified;

public sealed record RenameItem(int Id, ItemName Name) : ICommand<Item>;

public sealed record DeleteItem(int Id) : ICommand;

public sealed class ItemHandler :
    IRequestHandler<FindItem, Item>, IRequestHandler<AddItem, Guid>, IRequestHandler<RenameItem, Item>,
    IRequestHandler<DeleteItem>
{
    public ValueTask<CatgaResult<Item>> HandleAsync(FindItem request, CancellationToken cancellationToken) =>
        new(request.Id switch
        {
            1 => new Item(1, request.Language == "de" ? "Tee" : "tea"),
            2 => new CatgaError("shop.sold_out", "Item 2 is sold out."),
            3 => CatgaError.Unavailable("The shelf is being filled."),
            4 => CatgaError.Invalid(new Dictionary<string, IReadOnlyList<string>>
            {
                ["Lines[0].UnitPrice"] = ["It must be more than zero."],
                [IdempotencyKey.Header] = ["It is too long."],
            }),
            _ => CatgaError.NotFound($"item {request.Id}"),
        });

    public ValueTask<CatgaResult<Guid>> HandleAsync(AddItem request, CancellationToken cancellationToken) =>
        new(request.MessageId);

    public ValueTask<CatgaResult<Item>> HandleAsync(RenameItem request, CancellationToken cancellationToken) =>
        new(new Item(request.Id, request.Name.Name));

    public ValueTask<CatgaResult<Unit>> HandleAsync(DeleteItem request, CancellationToken cancellationToken) =>
        new(CatgaResult.Success());
}

[ApiController]
[Route("controller")]
public sealed class ItemsController(ISender sender) : ControllerBase
{
    [HttpGet("{id:int}")]
    public async Task<IResult> Get(int id) => (await sender.SendAsync(new FindItem(id))).ToHttpResult();
}
