using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>
/// Marks <c>DateTime</c> values from the database as UTC, because some databases do not store their kind.
/// </summary>
public sealed class UtcConverter() : ValueConverter<DateTime, DateTime>(
    time => time, time => DateTime.SpecifyKind(time, DateTimeKind.Utc));
