using System.Reflection;

namespace Catga.Jobs.Tests.Versions;

/// <summary>Creates and compares the values of generated types, without JSON.</summary>
internal static class GeneratedValues
{
    /// <summary>Creates a random value. Members whose names contain "Added" can be made to keep their defaults.</summary>
    internal static object? Create(Type type, Random random, bool usesAdded)
    {
        if (type.IsArray)
        {
            var items = Array.CreateInstance(type.GetElementType()!, random.Next(3));
            for (int index = 0; index < items.Length; index++)
                items.SetValue(Create(type.GetElementType()!, random, usesAdded), index);
            return items;
        }

        object?[]? choices = type.IsEnum ? [.. Enum.GetValues(type).Cast<object>()]
            : type == typeof(int) ? [0, 5, 7] : type == typeof(int?) ? [null, 0, 5] : type == typeof(decimal) ? [0m, 5m, 1.5m]
            : type == typeof(bool) ? [false, true] : type == typeof(string) ? ["", "tea", "ü \"0\""] : null;
        if (choices is not null)
            return choices[random.Next(choices.Length)];

        ConstructorInfo constructor = type.GetConstructors()[0];
        object value = constructor.Invoke([.. constructor.GetParameters().Select(each =>
            KeepsDefault(each.Name!, each.HasDefaultValue) ? DefaultOf(type, each.Name!) : Create(each.ParameterType, random, usesAdded))]);
        foreach (PropertyInfo property in type.GetProperties().Where(each => ParameterOf(type, each.Name) is null && !KeepsDefault(each.Name, true)))
            property.SetValue(value, Create(property.PropertyType, random, usesAdded));
        return value;

        bool KeepsDefault(string name, bool hasDefault) =>
            hasDefault && (random.Next(3) == 0 || (!usesAdded && name.Contains("Added", StringComparison.Ordinal)));
    }

    /// <summary>Asserts that a reader has the sent values and its declared defaults.</summary>
    /// <param name="sent">The value of the sender.</param>
    /// <param name="read">The value of the reader.</param>
    /// <param name="maySkip">Whether the reader may lack a member that has a value.</param>
    internal static void AssertWhole(object? sent, object? read, bool maySkip)
    {
        if (sent is Array items)
        {
            Assert.Equal(items.Length, ((Array)read!).Length);
            Assert.All(items.Cast<object>().Zip(((Array)read).Cast<object>()), pair => AssertWhole(pair.First, pair.Second, maySkip));
            return;
        }

        if (sent is null or ValueType or string)
        {
            Assert.Equal(sent?.ToString(), read?.ToString());
            return;
        }

        foreach (PropertyInfo property in read!.GetType().GetProperties())
        {
            PropertyInfo? source = sent.GetType().GetProperty(property.Name);
            ParameterInfo? parameter = ParameterOf(read.GetType(), property.Name);
            Assert.True(source is not null || parameter is not { HasDefaultValue: false } || property.PropertyType == typeof(int?), $"{property.Name} was invented.");
            AssertWhole(source is null ? DefaultOf(read.GetType(), property.Name) : source.GetValue(sent), property.GetValue(read), maySkip);
        }

        foreach (PropertyInfo lost in sent.GetType().GetProperties().Where(each => !maySkip && read.GetType().GetProperty(each.Name) is null))
            Assert.True(Equals(DefaultOf(sent.GetType(), lost.Name), lost.GetValue(sent)), $"{lost.Name} was lost: {sent}");
    }

    private static ParameterInfo? ParameterOf(Type type, string name) => Array.Find(type.GetConstructors()[0].GetParameters(), each => each.Name == name);

    private static object? DefaultOf(Type type, string name)
    {
        ConstructorInfo constructor = type.GetConstructors()[0];
        return type.GetProperty(name)!.GetValue(constructor.Invoke([.. constructor.GetParameters().Select(each => each.HasDefaultValue ? each.DefaultValue : null)]));
    }
}
