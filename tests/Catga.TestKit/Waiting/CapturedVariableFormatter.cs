using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Catga.TestKit.Waiting;

/// <summary>Describes the variables that a condition uses, so that a wait that times out says what it last saw.</summary>
public static class CapturedVariableFormatter
{
    private const int Depth = 2;
    private const int MostItems = 10;
    private const int LongestValue = 2_000;

    /// <summary>Returns one line for each variable that the condition has captured.</summary>
    public static string By(Delegate condition) => string.Concat(
        Captured(condition.Target, []).Select(each => $"\n  {each.Name} = {Shorten(Describe(each.Value, Depth))}"));

    // A condition can call another one, and the compiler keeps the variables of each scope in an object of its own.
    private static IEnumerable<(string Name, object? Value)> Captured(object? scope, HashSet<object> visited) =>
        scope is null || !visited.Add(scope) ? [] : FieldsOf(scope).SelectMany(field => field.Value switch
        {
            Delegate inner => Captured(inner.Target, visited),
            { } outer when field.Name is "this" || outer.GetType().Name.StartsWith("<>c", StringComparison.Ordinal) =>
                Captured(outer, visited),
            _ => [field],
        });

    // Fields are read in place of properties, which could block or change something.
    private static IEnumerable<(string Name, object? Value)> FieldsOf(object value) =>
        from field in value.GetType().GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
        where !field.Name.StartsWith("<>9", StringComparison.Ordinal)
        select (field.Name is "<>4__this" ? "this" : field.Name.TrimStart('<').Split('>')[0], field.GetValue(value));

    private static string Describe(object? value, int depth)
    {
        try
        {
            return value switch
            {
                null => "null",
                Task task => $"{task.Status}",
                IStrongBox box => Describe(box.Value, depth),
                ICollection items when depth >= 0 => $"{items.Count} items [" + string.Join(
                    ", ", items.Cast<object?>().TakeLast(MostItems).Select(item => Describe(item, depth - 1))) + "]",
                _ when $"{value}" is var text && text != $"{value.GetType()}" => text,
                _ when depth > 0 && value.GetType().Assembly == Assembly.GetEntryAssembly() => "{ " + string.Join(
                    ", ", FieldsOf(value).Select(field => $"{field.Name} = {Describe(field.Value, depth - 1)}")) + " }",
                _ => value.GetType().Name,
            };
        }
        catch (Exception changing) when (changing is InvalidOperationException or ArgumentException)
        {
            // Another thread changes the value. This must not hide the timeout.
            return $"({changing.Message})";
        }
    }

    private static string Shorten(string text) => text.Length > LongestValue ? $"{text[..LongestValue]}…" : text;
}
