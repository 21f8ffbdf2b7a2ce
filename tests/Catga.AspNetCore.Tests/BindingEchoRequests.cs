using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Claims;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.ModelBinding;

namespace Catga.AspNetCore.Tests;

// Requests as an application would write them. The handler returns the values that it received.

public sealed record AddToShop(string Shop, string Name) : ICommand<string>;

public sealed record EditItem(int Id, string? Name = null, int? Quantity = null, string[]? Tags = null)
    : ICommand<string>;

public sealed record PriceItem(int Id, decimal Price, string Currency) : ICommand<string>;

public sealed record MoveItem(int Id, Address Address, string? Note = null) : ICommand<string>;

public sealed record Address(string Street, string? City = null);

public sealed record EditCustomer(int Id, string? Name, Contact? Contact) : ICommand<string>;

public sealed record Contact(string? Name, string? Phone);

public sealed record SendItem(
    [FromHeader(Name = "X-Customer")] string Customer, [FromQuery] bool Express, string Name) : ICommand<string>;

public sealed record AddPhoto(int Id, string Title, IFormFile File) : ICommand<string>;

public sealed record SaveProfile([FromForm] string Name, [FromForm] int Age) : ICommand<string>;

public sealed record SaveAddress(int Id, [FromForm] Address Address) : ICommand<string>;

public sealed record ReplaceAddress([FromRoute(Name = "key")] int Id, [FromBody] Address Address) : ICommand<string>;

public sealed record AskServer(
    [property: JsonIgnore] HttpContext Context, ClaimsPrincipal User, [FromServices] IServiceProvider Services,
    string Name, CancellationToken Cancelled) : ICommand<string>;

public sealed record AddKeyed(string Name, IdempotencyKey Key) : ICommand<string>;

public sealed record AddForUser(string Name, string User, Guid Order) : ICommand<string>;

public sealed record PaintShop(
    string ShopName, Color WallColor,
    [property: JsonNumberHandling(JsonNumberHandling.AllowReadingFromString)] int Price = 0) : ICommand<string>;

public sealed class AddJob : ICommand<string>
{
    public required string Title { get; init; }

    public required string Owner { get; init; }
}

public abstract class PagedQuery
{
    public int Page { get; set; } = 1;

    public int Size { get; init; } = 20;
}

public sealed class FindThings : PagedQuery, IQuery<string>
{
    public required string Word { get; init; }

    public Color[] Colors { get; init; } = [Color.Green];

    public ThingId? After { get; set; }
}

public sealed class ChangeThing : ICommand<string>
{
    public ThingId Id { get; set; }

    public string Name { get; set; } = "unnamed";

    public List<Address> Places { get; init; } = [];

    [JsonPropertyName("unit_price")]
    public decimal? Price { get; set; }

    [JsonIgnore]
    [BindNever]
    public string ApprovedBy { get; set; } = "nobody";
}

public readonly record struct CountThing(ThingId Id, int Count = 1) : ICommand<string>;

public enum Color
{
    Red,
    Green,
}

/// <summary>A strongly typed id, as many applications have them.</summary>
public readonly record struct ThingId(int Value) : IParsable<ThingId>
{
    public static ThingId Parse(string s, IFormatProvider? provider) =>
        TryParse(s, provider, out ThingId id) ? id : throw new FormatException();

    public static bool TryParse([NotNullWhen(true)] string? s, IFormatProvider? provider, out ThingId result)
    {
        bool isValid = int.TryParse(s?.TrimStart('T'), CultureInfo.InvariantCulture, out int value);
        result = new ThingId(value);
        return isValid;
    }
}

internal sealed class EchoHandler :
    IRequestHandler<AddToShop, string>, IRequestHandler<EditItem, string>, IRequestHandler<PriceItem, string>,
    IRequestHandler<MoveItem, string>, IRequestHandler<SendItem, string>, IRequestHandler<AddPhoto, string>,
    IRequestHandler<SaveProfile, string>, IRequestHandler<SaveAddress, string>, IRequestHandler<ReplaceAddress, string>,
    IRequestHandler<AskServer, string>, IRequestHandler<AddKeyed, string>, IRequestHandler<AddForUser, string>,
    IRequestHandler<FindThings, string>, IRequestHandler<ChangeThing, string>, IRequestHandler<CountThing, string>,
    IRequestHandler<AddJob, string>, IRequestHandler<PaintShop, string>,
    IRequestHandler<EditCustomer, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(AddToShop request, CancellationToken cancellationToken) =>
        Echo($"{request.Shop} {request.Name}");

    public ValueTask<CatgaResult<string>> HandleAsync(EditItem request, CancellationToken cancellationToken) =>
        Echo($"{request.Id} {request.Name ?? "-"} {request.Quantity?.ToString(CultureInfo.InvariantCulture) ?? "-"} "
            + (request.Tags is { } tags ? string.Join('+', tags) : "-"));

    public ValueTask<CatgaResult<string>> HandleAsync(PriceItem request, CancellationToken cancellationToken) =>
        Echo($"{request.Id} {request.Price.ToString(CultureInfo.InvariantCulture)} {request.Currency}");

    public ValueTask<CatgaResult<string>> HandleAsync(MoveItem request, CancellationToken cancellationToken) =>
        Echo($"{request.Id} {request.Address.Street} {request.Address.City ?? "-"} {request.Note ?? "-"}");

    public ValueTask<CatgaResult<string>> HandleAsync(SendItem request, CancellationToken cancellationToken) =>
        Echo($"{request.Customer} {request.Express} {request.Name}");

    public ValueTask<CatgaResult<string>> HandleAsync(AddPhoto request, CancellationToken cancellationToken) =>
        Echo($"{request.Id} {request.Title} {request.File.FileName} {request.File.Length}");

    public ValueTask<CatgaResult<string>> HandleAsync(SaveProfile request, CancellationToken cancellationToken) =>
        Echo($"{request.Name} {request.Age}");

    public ValueTask<CatgaResult<string>> HandleAsync(SaveAddress request, CancellationToken cancellationToken) =>
        Echo($"{request.Id} {request.Address.Street} {request.Address.City}");

    public ValueTask<CatgaResult<string>> HandleAsync(ReplaceAddress request, CancellationToken cancellationToken) =>
        Echo($"{request.Id} {request.Address.Street} {request.Address.City}");

    public ValueTask<CatgaResult<string>> HandleAsync(AskServer request, CancellationToken cancellationToken) =>
        Echo($"{request.Context.Request.Method} {request.User.Identity?.Name ?? "anonymous"} "
            + $"{request.Services is not null} {request.Cancelled.CanBeCanceled} {request.Name}");

    public ValueTask<CatgaResult<string>> HandleAsync(AddKeyed request, CancellationToken cancellationToken) =>
        Echo($"{request.Name} {request.Key.IsGiven} {request.Key.Id}");

    public ValueTask<CatgaResult<string>> HandleAsync(AddForUser request, CancellationToken cancellationToken) =>
        Echo($"{request.Name} {request.User} {request.Order}");

    public ValueTask<CatgaResult<string>> HandleAsync(FindThings request, CancellationToken cancellationToken) =>
        Echo($"{request.Word} {request.Page} {request.Size} {string.Join('+', request.Colors)} {request.After?.Value}");

    public ValueTask<CatgaResult<string>> HandleAsync(ChangeThing request, CancellationToken cancellationToken) =>
        Echo($"{request.Id.Value} {request.Name} {string.Join('+', request.Places.Select(place => place.Street))} "
            + $"{request.Price?.ToString(CultureInfo.InvariantCulture)} {request.ApprovedBy}");

    public ValueTask<CatgaResult<string>> HandleAsync(CountThing request, CancellationToken cancellationToken) =>
        Echo($"{request.Id.Value} {request.Count}");

    public ValueTask<CatgaResult<string>> HandleAsync(AddJob request, CancellationToken cancellationToken) =>
        Echo($"{request.Title} {request.Owner}");

    public ValueTask<CatgaResult<string>> HandleAsync(PaintShop request, CancellationToken cancellationToken) =>
        Echo($"{request.ShopName} {request.WallColor} {request.Price}");

    public ValueTask<CatgaResult<string>> HandleAsync(EditCustomer request, CancellationToken cancellationToken) =>
        Echo($"{request.Id} {request.Name ?? "-"} {request.Contact?.Name ?? "-"} {request.Contact?.Phone ?? "-"}");

    private static ValueTask<CatgaResult<string>> Echo(string text) => new(text);
}
