using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Mvc;

namespace Catga.AspNetCore.Tests.Mistakes;

// The requests of the tests in this folder. The handler returns the values that it received.

public sealed record Book(
    string Name, int Id = 0, int Count = 1, byte Floor = 0, decimal Price = 0, double? Weight = null,
    bool IsPaid = false, Guid? Customer = null, DateTime? At = null, DateTimeOffset? Until = null,
    DateOnly? Day = null, TimeOnly? Time = null, TimeSpan? Span = null, Color Color = Color.Red, Meal? Meal = null,
    Extras Extras = Extras.None, char? Wing = null, byte[]? Photo = null, Guest? Guest = null,
    List<Guest>? Others = null, int[]? Rooms = null, Dictionary<string, int>? Beds = null,
    Dictionary<int, string>? Notes = null, Payment? Payment = null,
    [property: JsonConverter(typeof(DottedDateConverter))] DateOnly? Born = null,
    [property: JsonConverter(typeof(JsonStringEnumConverter<Color>))] Color? Trim = null, Voucher? Voucher = null)
    : ICommand<JsonElement>;

public sealed record FindBookings(
    int Floor, int? Page, decimal? Price, bool? IsPaid, Guid? Customer, DateOnly? Day, DateTimeOffset? Until,
    TimeOnly? Time, TimeSpan? Span, Color? Color, Extras? Extras, int[]? Rooms, ThingId? After, string? Name,
    [FromHeader(Name = "X-Limit")] int? Limit) : IQuery<JsonElement>;

public sealed record BlockRooms([FromBody] int[] Rooms) : ICommand<JsonElement>;

public sealed record Guest(string Name, int Age = 0)
{
    public required bool IsAdult { get; init; }
}

[JsonDerivedType(typeof(Card), "card"), JsonDerivedType(typeof(Cash), "cash")]
public abstract record Payment;

public sealed record Card(DateOnly Expires) : Payment;

public sealed record Cash : Payment;

[JsonConverter(typeof(JsonStringEnumConverter<Meal>))]
public enum Meal
{
    Breakfast,
    [JsonStringEnumMemberName("half-board")]
    HalfBoard,
}

[Flags]
public enum Extras
{
    None = 0,
    Parking = 1,
    Sauna = 2,
}

[JsonConverter(typeof(VoucherConverter))]
public sealed record Voucher(string Code);

public sealed class VoucherConverter : JsonConverter<Voucher>
{
    public override Voucher Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(reader.GetString()!);

    public override void Write(Utf8JsonWriter writer, Voucher value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.Code);
}

public sealed class DottedDateConverter : JsonConverter<DateOnly>
{
    private const string Format = "dd.MM.yyyy";

    public override DateOnly Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        DateOnly.TryParseExact(reader.GetString(), Format, CultureInfo.InvariantCulture, DateTimeStyles.None, out DateOnly day)
            ? day
            : throw new JsonException();

    public override void Write(Utf8JsonWriter writer, DateOnly value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString(Format, CultureInfo.InvariantCulture));
}

internal sealed class BookingHandler :
    IRequestHandler<Book, JsonElement>, IRequestHandler<FindBookings, JsonElement>,
    IRequestHandler<BlockRooms, JsonElement>
{
    public ValueTask<CatgaResult<JsonElement>> HandleAsync(Book request, CancellationToken cancellationToken) =>
        BoundValueFormatter.AsJson(request);

    public ValueTask<CatgaResult<JsonElement>> HandleAsync(FindBookings request, CancellationToken cancellationToken) =>
        BoundValueFormatter.AsJson(request);

    public ValueTask<CatgaResult<JsonElement>> HandleAsync(BlockRooms request, CancellationToken cancellationToken) =>
        BoundValueFormatter.AsJson(request);
}
