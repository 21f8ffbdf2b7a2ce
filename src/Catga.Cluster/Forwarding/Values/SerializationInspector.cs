using System.Collections;

namespace Catga.Cluster.Forwarding.Values;

/// <summary>Inspects one value, finds what cannot be sent as JSON, and estimates the size of the JSON.</summary>
/// <remarks>
/// Serializing the value would be exact. But it would call the application's getters and enumerate its sequences, which
/// a local command has never done, and its cost would grow with the value. The inspection reads only fields, and only a
/// sample of each collection.
/// </remarks>
internal struct SerializationInspector(ValueShapes shapes)
{
    private const int MaxValues = 512;
    private const int MaxItems = 8;
    private const int MaxDepth = 16;

    private int _values;

    /// <summary>A sentence for each member that would not arrive as it is; null if there is none.</summary>
    public List<string>? Problems { get; private set; }

    /// <summary>Returns about how many bytes the JSON has.</summary>
    public double Run(object? value, Type declared)
    {
        try
        {
            return Visit(value, declared, declared.Name, owners: null);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // Another thread may have changed a collection. A check that only warns must not fail a command.
            return 0;
        }
    }

    private double Visit(object? value, Type declared, string name, Owner? owners)
    {
        const int Scalar = 4;
        if (value is null || declared.IsPrimitive || ++_values > MaxValues || owners?.Depth > MaxDepth)
            return Scalar;

        ValueShape shape = shapes.Of(declared, value.GetType());
        if (shape.Problem is { } problem)
            Add($"{name} {problem}");
        return value switch
        {
            string text => SizeOf(text),
            byte[] bytes => bytes.Length * 4.0 / 3,
            ReadOnlyMemory<byte> bytes => bytes.Length * 4.0 / 3,
            Guid => 38,
            DateTime or DateTimeOffset => 22,
            _ when shape is { ItemType: null, SentMembers: [] } => Scalar,
            _ when owners?.Contains(value) == true => ReportCycle(name),
            IEnumerable items when shape.ItemType is { } item => VisitItems(items, item, name, new(value, owners)),
            _ => VisitMembers(value, shape, new(value, owners)),
        };
    }

    private double VisitMembers(object value, ValueShape shape, Owner owners)
    {
        double bytes = 1;
        foreach (SentMember member in shape.SentMembers)
        {
            object? held = member.Type.IsPrimitive ? null : member.Field.GetValue(value);
            bytes += member.NameBytes + 4 + Visit(held, member.Type, member.Name, owners);
        }

        return bytes;
    }

    private double VisitItems(IEnumerable items, Type declared, string name, Owner owners)
    {
        double bytes = 0;
        int seen = 0;
        if (items is IList list)
        {
            for (; seen < int.Min(list.Count, MaxItems) && _values < MaxValues; seen++)
            {
                int index = list.Count <= MaxItems ? seen : (int)((long)seen * list.Count / MaxItems);
                bytes += 1 + Visit(list[index], declared, name, owners);
            }
        }
        else if (items is IDictionary dictionary)
        {
            IDictionaryEnumerator entries = dictionary.GetEnumerator();
            for (; seen < MaxItems && _values < MaxValues && entries.MoveNext(); seen++)
                bytes += ((entries.Key as string)?.Length ?? 1) + 4 + Visit(entries.Value, declared, name, owners);
        }

        return seen == 0 ? 2 : bytes / seen * ((ICollection)items).Count;
    }

    // The JSON has six bytes for a non-ASCII character.
    private static double SizeOf(string text)
    {
        const int Sample = 64;
        int step = int.Max(1, text.Length / Sample);
        int seen = 0, bytes = 0;
        for (int at = 0; at < text.Length; at += step, seen++)
            bytes += char.IsAscii(text[at]) ? 1 : 6;
        return 2 + (seen == 0 ? 0 : (double)bytes / seen * text.Length);
    }

    private double ReportCycle(string name)
    {
        if (shapes.RefusesCycles)
            Add($"{name} refers to an object that contains it, and JSON cannot have a cycle. Add [JsonIgnore] to it.");
        return 0;
    }

    private void Add(string problem)
    {
        Problems ??= [];
        if (!Problems.Contains(problem))
            Problems.Add(problem);
    }

    /// <summary>The objects that contain the value which is being visited.</summary>
    private sealed class Owner(object value, Owner? outer)
    {
        public int Depth { get; } = 1 + (outer?.Depth ?? 0);

        public bool Contains(object other) => ReferenceEquals(value, other) || outer?.Contains(other) == true;
    }
}
