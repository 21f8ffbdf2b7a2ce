using System.Collections;
using System.Drawing;
using System.Numerics;

namespace Catga.Cluster.Tests.Values;

/// <summary>Makes random types from the declared ones, and random values of these types.</summary>
internal sealed class RandomValueGenerator(int seed)
{
    private static readonly Type[] Simple =
    [
        typeof(int), typeof(long), typeof(ulong), typeof(double), typeof(float), typeof(decimal), typeof(bool), typeof(char),
        typeof(string), typeof(byte[]), typeof(Guid), typeof(DateTime), typeof(DateTimeOffset), typeof(TimeSpan),
        typeof(DateOnly), typeof(TimeOnly), typeof(Uri), typeof(Version), typeof(DayOfWeek), typeof(BigInteger),
        typeof(Complex), typeof(Vector2), typeof(Range), typeof(Index), typeof(Color), typeof(Amount), typeof(Place),
        typeof(Animal), typeof(Tool), typeof(Day),
    ];

    private static readonly Type[] Generic =
    [
        typeof(List<>), typeof(IReadOnlyList<>), typeof(HashSet<>), typeof(Queue<>), typeof(Nullable<>),
        typeof(Dictionary<,>), typeof(IReadOnlyDictionary<,>), typeof(KeyValuePair<,>), typeof(ValueTuple<,>),
        typeof(Tuple<,>), typeof(ValueTuple<,,>), typeof(Labelled<>), typeof(Parcel<>), typeof(Express<>), typeof(Basket<>),
    ];

    private readonly Random _random = new(seed);

    /// <summary>Whether the last value contains something that JSON cannot carry.</summary>
    internal bool MustBeRefused { get; private set; }

    /// <summary>Creates a type with up to three levels, such as <c>List&lt;(int, Labelled&lt;DateTime&gt;)&gt;</c>.</summary>
    internal Type NextType(int depth = 3)
    {
        if (depth == 0 || _random.Next(4) == 0)
            return Pick(Simple);
        if (_random.Next(8) == 0)
            return NextType(depth - 1).MakeArrayType();

        Type definition = Pick(Generic);
        Type[] arguments = [.. definition.GetGenericArguments().Select(_ => NextType(depth - 1))];
        if (definition.Name.Contains("Dictionary", StringComparison.Ordinal))
            arguments[0] = Pick([typeof(string), typeof(int), typeof(Guid), typeof(DayOfWeek)]);
        if (definition == typeof(HashSet<>))
            arguments[0] = Pick(Simple); // Two empty arrays are distinct items of a set, but become one after serialization.
        if (definition == typeof(Nullable<>) && (!arguments[0].IsValueType || Nullable.GetUnderlyingType(arguments[0]) != null))
            return arguments[0];
        return definition.MakeGenericType(arguments);
    }

    internal object? NextValue(Type type)
    {
        MustBeRefused = false;
        return Create(type);
    }

    private object? Create(Type type)
    {
        if (Boundaries(type) is { } boundaries)
            return Pick(boundaries);
        if (Nullable.GetUnderlyingType(type) is { } present)
            return _random.Next(3) == 0 ? null : Create(present);
        if (type.IsArray)
            return Items(type.GetElementType()!);
        if (type == typeof(Tool) && _random.Next(4) == 0)
        {
            MustBeRefused = true;
            return new Saw("saw", 3);
        }

        if (type == typeof(Animal))
            return _random.Next(2) == 0 ? new Cat(Text() ?? "", 9) : new Dog(Text() ?? "");
        if (type == typeof(Place))
            return new Place { Latitude = Math.PI, Longitude = -0.0 };
        MustBeRefused |= type == typeof(Day);
        return type.IsGenericType ? CreateGeneric(type, type.GetGenericArguments()) : Construct(type);
    }

    private object? CreateGeneric(Type type, Type[] arguments)
    {
        if (type.GetInterfaces().Prepend(type).Any(each => each.Name.Contains("Dictionary", StringComparison.Ordinal)))
        {
            var entries = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(arguments))!;
            for (int count = _random.Next(3); count > 0; count--)
            {
                object key = Create(arguments[0]) ?? "";
                if (!entries.Contains(key))
                    entries[key] = Create(arguments[1]);
            }

            return entries;
        }

        if (type.IsAssignableTo(typeof(IEnumerable)))
            return type.IsInterface ? Items(arguments[0]) : Activator.CreateInstance(type, Items(arguments[0]));
        object created = Construct(type);
        foreach (string member in new[] { "Content", "Weight", "Deadline" })
        {
            if (type.GetProperty(member) is { } property)
                property.SetValue(created, Create(property.PropertyType));
        }

        return created;
    }

    private object Construct(Type type)
    {
        var constructor = type.GetConstructors().MaxBy(each => each.GetParameters().Length)!;
        return constructor.Invoke(
        [
            .. constructor.GetParameters().Select(parameter => parameter.ParameterType.Name == "IEnumerable`1"
                ? Items(parameter.ParameterType.GetGenericArguments()[0])
                : Create(parameter.ParameterType)),
        ]);
    }

    private Array Items(Type type)
    {
        var items = Array.CreateInstance(type, _random.Next(4));
        for (int index = 0; index < items.Length; index++)
            items.SetValue(Create(type), index);
        return items;
    }

    private object?[]? Boundaries(Type type) => type switch
    {
        _ when type == typeof(int) => [0, int.MinValue, int.MaxValue],
        _ when type == typeof(long) => [0L, long.MinValue, long.MaxValue],
        _ when type == typeof(ulong) => [0UL, ulong.MaxValue],
        _ when type == typeof(double) => [0.0, -0.0, double.Epsilon, double.MaxValue, double.NaN, double.NegativeInfinity, 0.1 + 0.2],
        _ when type == typeof(float) => [0f, float.Epsilon, float.MaxValue, float.NaN, float.PositiveInfinity],
        _ when type == typeof(decimal) => [0m, 1.00m, decimal.MinValue, decimal.MaxValue, 0.0000000000000000000000000001m],
        _ when type == typeof(bool) => [true, false],
        _ when type == typeof(char) => ['a', '\0', '"', 'é', '\uFFFF'],
        _ when type == typeof(string) => [Text()],
        _ when type == typeof(byte[]) => [Array.Empty<byte>(), new byte[] { 0, 255 }],
        _ when type == typeof(Guid) => [Guid.Empty, Guid.AllBitsSet, new Guid(_random.Next(), 2, 3, new byte[8])],
        _ when type == typeof(DateTime) =>
        [
            DateTime.MinValue, DateTime.MaxValue, new DateTime(2024, 2, 29, 1, 2, 3, 4, 5, DateTimeKind.Utc),
            new DateTime(2026, 12, 22, 20, 0, 0, DateTimeKind.Local),
        ],
        _ when type == typeof(DateTimeOffset) =>
            [DateTimeOffset.MinValue, DateTimeOffset.MaxValue, new DateTimeOffset(2026, 1, 1, 0, 0, 0, new TimeSpan(-11, 30, 0))],
        _ when type == typeof(TimeSpan) => [TimeSpan.Zero, TimeSpan.MinValue, TimeSpan.MaxValue, TimeSpan.FromTicks(1)],
        _ when type == typeof(DateOnly) => [DateOnly.MinValue, DateOnly.MaxValue],
        _ when type == typeof(TimeOnly) => [TimeOnly.MinValue, TimeOnly.MaxValue],
        _ when type == typeof(Uri) => [null, new Uri("/a b?c=ü#d", UriKind.Relative), new Uri("http://localhost/%41?q=1")],
        _ when type == typeof(Version) => [null, new Version(1, 2), new Version(1, 2, 3, 4)],
        _ when type == typeof(DayOfWeek) => [DayOfWeek.Sunday, DayOfWeek.Friday, (DayOfWeek)99],
        _ when type == typeof(BigInteger) => [BigInteger.Zero, BigInteger.Pow(-7, 99)],
        _ when type == typeof(Complex) => [Complex.Zero, new Complex(0.1, double.NaN), new Complex(-1e300, 2)],
        _ when type == typeof(Vector2) => [Vector2.Zero, new Vector2(1, -2.5f)],
        _ when type == typeof(Range) => [Range.All, 1..^2],
        _ when type == typeof(Index) => [^0, (Index)5],
        _ when type == typeof(Color) => [Color.Empty, Color.Red, Color.FromArgb(255, 255, 0, 0), Color.FromArgb(0)],
        _ => null,
    };

    private string? Text()
    {
        string? text = Pick([null, "", " ", "tea", "\0\r\n\t\"\\/<>&'+", "日本語 ü 😀", "\uFFFD", "null", "{}", "\ud83d"]);
        MustBeRefused |= text == "\ud83d";
        return text;
    }

    private T Pick<T>(T[] values) => values[_random.Next(values.Length)];
}
