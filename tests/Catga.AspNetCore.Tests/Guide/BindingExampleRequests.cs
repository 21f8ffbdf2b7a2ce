using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;

namespace Catga.AspNetCore.Tests.Guide;

// The requests of docs/guides/http.md. The handler returns the values that it received.

public sealed record FindItems(string Word, int Page = 1) : IQuery<JsonElement>;

public sealed record AddToShop(string Shop, string Name) : ICommand<JsonElement>;

public sealed record EditItem(int Id, string Name, string? Note = null) : ICommand<JsonElement>;

public sealed record Address(string Street);

public sealed record MoveItem(int Id, Address Address) : ICommand<JsonElement>;

public sealed record SendItem(
    string Name, [FromHeader(Name = "X-Customer")] string Customer, [FromQuery] bool Express) : ICommand<JsonElement>;

public sealed record AddPhoto(int Id, string Title, IFormFile File) : ICommand<JsonElement>;

internal sealed class RequestsHandler :
    IRequestHandler<FindItems, JsonElement>, IRequestHandler<AddToShop, JsonElement>,
    IRequestHandler<EditItem, JsonElement>, IRequestHandler<MoveItem, JsonElement>,
    IRequestHandler<SendItem, JsonElement>, IRequestHandler<AddPhoto, JsonElement>
{
    public ValueTask<CatgaResult<JsonElement>> HandleAsync(FindItems request, CancellationToken cancellationToken) =>
        ValuesOf(request);

    public ValueTask<CatgaResult<JsonElement>> HandleAsync(AddToShop request, CancellationToken cancellationToken) =>
        ValuesOf(request);

    public ValueTask<CatgaResult<JsonElement>> HandleAsync(EditItem request, CancellationToken cancellationToken) =>
        ValuesOf(request);

    public ValueTask<CatgaResult<JsonElement>> HandleAsync(MoveItem request, CancellationToken cancellationToken) =>
        ValuesOf(request);

    public ValueTask<CatgaResult<JsonElement>> HandleAsync(SendItem request, CancellationToken cancellationToken) =>
        ValuesOf(request);

    public ValueTask<CatgaResult<JsonElement>> HandleAsync(AddPhoto request, CancellationToken cancellationToken) =>
        ValuesOf(new { request.Id, request.Title, File = request.File.FileName });

    private static ValueTask<CatgaResult<JsonElement>> ValuesOf<T>(T values) =>
        new(JsonSerializer.SerializeToElement(values, JsonSerializerOptions.Web));
}
