using System.Globalization;
using System.Reflection;

namespace Catga.AspNetCore.Binding;

/// <summary>Maps a form field, such as <c>order.lines[2].count</c>, to a member of an object.</summary>
/// <param name="type">The type of the object.</param>
/// <param name="name">The name of the object, with which a field can begin.</param>
internal sealed class FormPaths(Type type, string name)
{
    private const int MaxLevels = 64;

    /// <summary>Removes the name of the object from a field, and the brackets from <c>sizes[]</c>.</summary>
    internal string PathOf(string field)
    {
        string path = TypeAt(field) is null
            && field.StartsWith(name, StringComparison.OrdinalIgnoreCase)
            && field[name.Length..] is ([] or ['.' or '[', ..]) and var rest
                ? rest.TrimStart('.')
                : field;
        return path.EndsWith("[]", StringComparison.Ordinal) && IsList(path[..^2]) ? path[..^2] : path;
    }

    /// <summary>Finds the type that a path is for. Returns null if the object has no such member.</summary>
    internal Type? TypeAt(string path)
    {
        Type? found = type;
        foreach (string step in path.Split(['.', '['], MaxLevels, StringSplitOptions.RemoveEmptyEntries))
        {
            found = found is null ? null : Nullable.GetUnderlyingType(found) ?? found;
            found = step.EndsWith(']')
                ? found?.GetElementType() ?? found?.GenericTypeArguments.LastOrDefault()
                : found?.GetProperties(BindingFlags.Public | BindingFlags.Instance)
                    .FirstOrDefault(property => property.Name.Equals(step, StringComparison.OrdinalIgnoreCase))
                    ?.PropertyType;
        }

        return found;
    }

    /// <summary>
    /// Numbers the items of each list from zero. A browser leaves a gap when a user deletes a row, and ASP.NET Core
    /// ends a list at its first gap.
    /// </summary>
    /// <returns>The new form of each path.</returns>
    internal Dictionary<string, string> CloseGaps(IReadOnlyCollection<string> paths)
    {
        Dictionary<string, int[]> numbers = paths.SelectMany(ItemsIn)
            .GroupBy(item => item.List, item => item.Number, StringComparer.OrdinalIgnoreCase)
            .ToDictionary(
                list => list.Key, int[] (list) => [.. list.Distinct().Order()], StringComparer.OrdinalIgnoreCase);

        // The last item is replaced first, so that the offsets of the others stay valid.
        return paths.ToDictionary(path => path, path => ItemsIn(path).Reverse().Aggregate(path, (changed, item) =>
            $"{item.List}[{Array.BinarySearch(numbers[item.List], item.Number)}{changed[item.End..]}"));
    }

    /// <summary>Finds the items in a path: the path of the list, the number, and where the number ends.</summary>
    private IEnumerable<(string List, int Number, int End)> ItemsIn(string path)
    {
        int start = path.IndexOf('[');
        for (int level = 0; level < MaxLevels && start >= 0 && path.IndexOf(']', start) is > 0 and int end; level++)
        {
            if (int.TryParse(path[(start + 1)..end], NumberStyles.None, CultureInfo.InvariantCulture, out int number)
                && IsList(path[..start]))
            {
                yield return (path[..start], number, end);
            }

            start = path.IndexOf('[', end);
        }
    }

    private bool IsList(string path) => TypeAt(path) is { } found && ListTypes.ItemOf(found) is not null;
}
