using System.Reflection;

namespace Catga.AspNetCore.Binding;

/// <summary>
/// Binds uploaded files to an object with <c>[FromForm]</c>. ASP.NET Core fills only one type of list with files, and
/// drops a second file for one property.
/// </summary>
internal sealed class FormObjectFiles(RequestMember member, FormPaths paths)
{
    private readonly PropertyInfo[] _properties =
    [
        .. member.Type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => property.SetMethod is { IsPublic: true } && FileSource.IsFile(property.PropertyType)),
    ];

    /// <summary>Sets the properties for files, and rejects the files that would be lost.</summary>
    /// <param name="created">The object; null if ASP.NET Core has found no field for it.</param>
    /// <param name="input">The request.</param>
    internal void Add(object? created, RequestInput input)
    {
        List<IFormFile> left = [.. input.Form!.Files];
        bool lacksFile = false;
        foreach (PropertyInfo property in created is null ? [] : _properties)
        {
            IFormFile[] files = [.. left.Where(file => ListTypes.IsFieldOf(paths.PathOf(file.Name), property.Name))];
            left.RemoveAll(files.Contains);
            if (files.Length == 0)
                lacksFile = true;
            else if (property.PropertyType != typeof(IFormFile))
                property.SetValue(created, ListTypes.Create(property.PropertyType, files));
            else if (files.Length == 1)
                property.SetValue(created, files[0]);
            else
                input.Refuse(files[0].Name, $"{files[0].Name} accepts one file, but the form has {files.Length}.");
        }

        foreach ((string field, int count) in left.CountBy(file => file.Name, StringComparer.OrdinalIgnoreCase))
        {
            if (IsLost(paths.TypeAt(paths.PathOf(field)), count)
                ?? (lacksFile && !FileSource.AcceptsName(field, input)))
                input.Refuse(field, $"The request does not accept files in {field}.");
        }
    }

    /// <summary>Whether ASP.NET Core drops files for a type. Returns null if there is no member for them.</summary>
    private static bool? IsLost(Type? wanted, int count) => wanted is null
        ? null
        : wanted == typeof(IFormFile)
            ? count > 1
            : wanted != typeof(IReadOnlyList<IFormFile>) && wanted != typeof(IFormFileCollection);
}
