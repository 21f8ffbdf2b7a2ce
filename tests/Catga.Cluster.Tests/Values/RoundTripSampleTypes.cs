using System.Text.Json.Serialization;

namespace Catga.Cluster.Tests.Values;

// The types that the random values consist of. Together they have every kind of member that messages are written with.

internal sealed record Labelled<T>(string Label, T Value, T[]? More = null);

internal record Parcel<T>
{
    public required T Content { get; init; }

    public int? Weight { get; set; }
}

internal sealed record Express<T> : Parcel<T>
{
    public DateTimeOffset Deadline { get; init; }
}

/// <summary>A struct whose constructor the serializer does not use.</summary>
internal readonly struct Amount(decimal value, string currency)
{
    public decimal Value { get; } = value;

    public string Currency { get; } = currency;

    public bool IsZero => Value == 0;
}

internal struct Place
{
    public double Latitude;
    public double Longitude;
}

/// <summary>An entity as applications write them for Entity Framework Core.</summary>
internal sealed class Basket<T>
{
    private readonly List<T> _items = [];

    public Basket(string owner, IEnumerable<T> items)
    {
        Owner = owner;
        _items.AddRange(items);
    }

    private Basket() => Owner = "";

    public string Owner { get; private set; }

    public IReadOnlyList<T> Items => _items;

    public List<string> Notes { get; } = [];

    public int Count => _items.Count;
}

[JsonDerivedType(typeof(Cat), "cat")]
[JsonDerivedType(typeof(Dog), "dog")]
internal abstract record Animal(string Name);

internal sealed record Cat(string Name, int Lives) : Animal(Name);

internal sealed record Dog(string Name) : Animal(Name);

/// <summary>A base class that does not name its derived classes.</summary>
internal record Tool(string Name);

internal sealed record Saw(string Name, int Teeth) : Tool(Name);

/// <summary>A type that JSON cannot restore: its value is visible only through calculations.</summary>
internal readonly struct Day(int number)
{
    private readonly int _number = number;

    public int Year => 1970 + (_number / 365);

    public int DayOfYear => _number % 365;
}
