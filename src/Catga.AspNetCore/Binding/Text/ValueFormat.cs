using System.Collections.Immutable;
using System.Numerics;

namespace Catga.AspNetCore.Binding;

/// <summary>Describes the values of a simple .NET type to a client.</summary>
/// <param name="Sample">A value of the type.</param>
/// <param name="Description">What a value must be.</param>
/// <param name="Example">The sample as text.</param>
/// <param name="IsNumber">Whether JSON has the value without quotes.</param>
internal sealed record ValueFormat(object Sample, string Description, string Example, bool IsNumber = false)
{
    private const int MaxListed = 20;
    private const string SampleGuid = "3f2b8c1e-7a4d-4e9b-b6c5-0d1e2f3a4b5c";

    private static readonly ImmutableArray<ValueFormat> All =
    [
        Whole<int>(), Whole<long>(), Whole<short>(), Whole<sbyte>(), Whole<Int128>(),
        Whole<uint>(), Whole<ulong>(), Whole<ushort>(), Whole<byte>(), Whole<UInt128>(),
        Fraction(12.5m, "7.9e28"), Fraction(12.5, "1.7e308"), Fraction(12.5f, "3.4e38"), Fraction((Half)12.5, "65504"),
        new("text", "a string", "text"),
        new('A', "a single character", "A"),
        new(new Guid(SampleGuid), "a GUID with hyphens", SampleGuid),
        new(new DateOnly(2026, 12, 31), "a date in the format yyyy-MM-dd", "2026-12-31"),
        new(new TimeOnly(14, 30), "a time in the format HH:mm:ss", "14:30:00"),
        Moment(new DateTime(2026, 12, 31, 14, 30, 0, DateTimeKind.Utc)),
        Moment(new DateTimeOffset(2026, 12, 31, 14, 30, 0, TimeSpan.Zero)),
        new(new TimeSpan(1, 30, 0), "a duration in the format hh:mm:ss or days.hh:mm:ss", "01:30:00"),
        new(new Uri("https://example.com/"), "a URI", "https://example.com/"),
        new(new Version(1, 2, 3), "a version number", "1.2.3"),
        new("text"u8.ToArray(), "a Base64 string", "dGV4dA=="),
    ];

    /// <summary>Finds the format of a type. Returns null for <c>bool</c>, enums and custom types.</summary>
    internal static ValueFormat? Of(Type type) => All.FirstOrDefault(format => format.Sample.GetType() == type);

    /// <summary>Describes a value in a route, a query string, a header or a form.</summary>
    internal static string DescribeText(Type type) =>
        type == typeof(bool) ? "true or false"
        : type.IsEnum ? DescribeEnum(type, value => $"{value}")
        : Of(type) is { } format ? $"{format.Description}, such as {format.Example}"
        : DescribeUnknown(type);

    /// <summary>Describes a type whose format only the application knows.</summary>
    internal static string DescribeUnknown(Type type) => $"a valid {type.Name.Split('`')[0]}";

    /// <summary>Lists the values of an enum. <paramref name="write"/> returns null for a rejected one.</summary>
    internal static string DescribeEnum(Type type, Func<object, string?> write)
    {
        string[] names = Enum.GetNames(type);
        string[] values = [.. names.Select(name => write(Enum.Parse(type, name))).OfType<string>().Distinct()];
        if (values.Length == 0)
            return DescribeUnknown(type);

        string[] flags = [.. names.Where(name => Enum.Format(type, Enum.Parse(type, name), "D") != "0").Take(2)];
        return type.IsDefined(typeof(FlagsAttribute), inherit: false) && flags.Length > 1
            && write(Enum.Parse(type, string.Join(',', flags))) is { } combined
            ? $"one of {List(values)}, or a combination such as {combined}"
            : $"one of {List(values)}";
    }

    internal static string List(IReadOnlyCollection<string> names) =>
        string.Join(", ", names.Take(MaxListed))
        + (names.Count > MaxListed ? $" and {names.Count - MaxListed} more" : "");

    private static ValueFormat Whole<T>()
        where T : IBinaryInteger<T>, IMinMaxValue<T> => new(
        T.CreateChecked(5),
        FormattableString.Invariant($"a whole number from {T.MinValue} to {T.MaxValue} with no decimal point"), "5",
        IsNumber: true);

    private static ValueFormat Fraction(object sample, string limit) =>
        new(sample, $"a number from -{limit} to {limit} with no commas", "12.5", IsNumber: true);

    private static ValueFormat Moment(object sample) => new(
        sample, "a date and time in the format yyyy-MM-ddTHH:mm:ss with an optional Z or +hh:mm",
        "2026-12-31T14:30:00Z");
}
