using System.Globalization;
using System.Text.Json;

namespace Catga.Messaging.Foreign;

/// <summary>Converts timestamps that arrive as nonstandard strings, Unix times or arrays of components.</summary>
internal static class ForeignTimestampConverter
{
    // Seconds are understood from 2001 to 2286, and milliseconds from 1973 on. A number in between can be either.
    private const decimal FirstSecond = 1e9m;
    private const decimal LastSecond = 1e10m;
    private const decimal FirstMillisecond = 1e11m;
    private const decimal LastMillisecond = 1e13m;

    internal static bool TryWrite(Utf8JsonWriter writer, JsonElement value, Type type)
    {
        if (type == typeof(DateOnly))
            return value.ValueKind == JsonValueKind.Array && value.GetArrayLength() == 3 && TryWriteDay(writer, value);

        (DateTimeOffset? instant, DateTime? local) = Read(value);

        // The serializer would turn each offset into the time of this machine, which PostgreSQL does not accept.
        if (instant is { } known && type == typeof(DateTime))
            writer.WriteStringValue(known.UtcDateTime);
        else if (instant is not null)
            writer.WriteStringValue(instant.Value);
        else if (local is not null)
            writer.WriteStringValue(local.Value);

        return instant is not null || local is not null;
    }

    internal static bool LacksOffset(JsonElement value) => Read(value).Local is not null;

    private static (DateTimeOffset? Instant, DateTime? Local) Read(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => ReadText(value),
        JsonValueKind.Number => (ReadNumber(value), null),
        JsonValueKind.Array => (null, ReadParts(value)),
        _ => default((DateTimeOffset?, DateTime?)),
    };

    private static bool TryWriteDay(Utf8JsonWriter writer, JsonElement value)
    {
        if (ReadParts(value) is not { } day)
            return false;

        writer.WriteStringValue(day.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture));
        return true;
    }

    // Python puts a space before the time. Java can leave out the colon of the offset, and adds the zone in brackets.
    private static (DateTimeOffset?, DateTime?) ReadText(JsonElement value)
    {
        if (value.TryGetDateTime(out DateTime time) && value.TryGetDateTimeOffset(out DateTimeOffset exact))
            return time.Kind == DateTimeKind.Unspecified ? (null, time) : (exact, null);

        string text = value.GetString()!.Split('[')[0];
        CultureInfo invariant = CultureInfo.InvariantCulture;
        return text is [_, _, _, _, '-', _, _, '-', _, _, 'T' or ' ', ..]
            && DateTime.TryParse(text, invariant, DateTimeStyles.RoundtripKind, out time)
            && DateTimeOffset.TryParse(text, invariant, DateTimeStyles.AssumeUniversal, out exact)
                ? time.Kind == DateTimeKind.Unspecified ? (null, time) : (exact, null)
                : default;
    }

    private static DateTimeOffset? ReadNumber(JsonElement value) =>
        (value.TryGetDecimal(out decimal number) ? number : 0) switch
        {
            >= FirstSecond and < LastSecond =>
                DateTimeOffset.UnixEpoch.AddTicks((long)(number * TimeSpan.TicksPerSecond)),
            >= FirstMillisecond and < LastMillisecond =>
                DateTimeOffset.UnixEpoch.AddTicks((long)(number * TimeSpan.TicksPerMillisecond)),
            _ => null,
        };

    // Jackson writes the year, month, day, hour, minute, second and nanosecond, without the last ones if they are zero.
    private static DateTime? ReadParts(JsonElement value)
    {
        int[] parts = new int[7];
        if (value.GetArrayLength() is < 3 or > 7)
            return null;

        for (int index = 0; index < value.GetArrayLength(); index++)
        {
            if (value[index].ValueKind != JsonValueKind.Number || !value[index].TryGetInt32(out parts[index]))
                return null;
        }

        try
        {
            return new DateTime(parts[0], parts[1], parts[2], parts[3], parts[4], parts[5], DateTimeKind.Unspecified)
                .AddTicks(parts[6] / TimeSpan.NanosecondsPerTick);
        }
        catch (ArgumentOutOfRangeException)
        {
            return null;
        }
    }
}
