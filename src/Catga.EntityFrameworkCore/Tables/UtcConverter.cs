using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Marks times from the database as UTC, because some databases do not store the kind of a time.</summary>
public sealed class UtcConverter() : ValueConverter<DateTime, DateTime>(
    time => time, time => DateTime.SpecifyKind(time, DateTimeKind.Utc));
