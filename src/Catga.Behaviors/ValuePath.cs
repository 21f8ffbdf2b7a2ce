namespace Catga.Behaviors;

/// <summary>The path to a value in a request. Its string is built only if there is an error.</summary>
internal sealed class ValuePath
{
    private const int MaxKeyLength = 200;

    private readonly ValuePath? _parent;
    private readonly object _name;
    private readonly bool _isKey;

    private ValuePath(ValuePath? parent, object name, bool isKey, Type? owner, bool isComputed)
    {
        _parent = parent;
        _name = name;
        _isKey = isKey;
        Owner = owner;
        IsComputed = isComputed;
        Depth = parent is null ? 0 : parent.Depth + 1;
    }

    internal static ValuePath Request { get; } = new(parent: null, "", isKey: false, owner: null, isComputed: false);

    /// <summary>The nesting depth of the value.</summary>
    internal int Depth { get; }

    /// <summary>The type of the object that has the value in a property; null for the request itself.</summary>
    internal Type? Owner { get; }

    /// <summary>True when the value belongs to an object that a getter has created.</summary>
    internal bool IsComputed { get; }

    internal ValuePath Property(string name, Type owner, bool isComputed) =>
        new(this, name, isKey: false, owner, isComputed);

    /// <summary>The path to an item, by its index or its key. The items of a tuple have names.</summary>
    internal ValuePath Item(object name, bool isKey, bool isComputed) => new(this, name, isKey, Owner, isComputed);

    /// <summary>The name of a member of the value, such as <c>Lines[0].Quantity</c>.</summary>
    internal string NameOf(string member)
    {
        Stack<string> names = new();
        for (ValuePath place = this; place._parent is { } parent; place = parent)
            names.Push(place._isKey ? KeyOf(place._name) : (string)place._name);

        string path = string.Concat(names.Select((name, index) => index == 0 || name[0] == '[' ? name : "." + name));
        return path.Length == 0 || member.Length == 0 ? path + member : $"{path}.{member}";
    }

    // A key comes from the client, and can be as long as the whole request, so shorten it.
    private static string KeyOf(object key)
    {
        string text = key as string ?? $"{key}";
        return text.Length <= MaxKeyLength ? $"[{text}]" : $"[{text.AsSpan(0, MaxKeyLength)}...]";
    }
}
