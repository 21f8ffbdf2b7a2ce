namespace Catga.AspNetCore.Binding;

/// <summary>Reads an uploaded file, or a list of them.</summary>
internal sealed class FileSource(RequestMember member, string name) : MemberSource(member, ValueLocation.Form, name)
{
    internal static bool IsFile(Type type) => type == typeof(IFormFile) || ListTypes.ItemOf(type) == typeof(IFormFile);

    /// <summary>Whether files under another field name are accepted when a member has received none.</summary>
    internal static bool AcceptsName(string field, RequestInput input) => input.Sources.Any(source =>
        CanReadAllFiles(source.Member.Type) || (source is FileSource file && file.TakesField(field, input)));

    internal override ValueTask<MemberValue> ReadAsync(RequestInput input) => new(Read(input));

    internal override string Describe() => $"a file in a {ContentTypeError.MultipartForm} body";

    private MemberValue Read(RequestInput input)
    {
        IFormFile[] files = [.. input.Form?.Files.Where(file => TakesField(file.Name, input)) ?? []];
        if (files.Length == 0)
            RefuseFilesWithOtherNames(input);
        if (Member.Type != typeof(IFormFile))
        {
            return files.Length > 0 || Member.Parameter is { HasDefaultValue: false }
                ? MemberValue.Of(ListTypes.Create(Member.Type, files))
                : MemberValue.Missing;
        }

        return files switch
        {
            [] => MemberValue.Missing,
            [var file] => MemberValue.Of(file),
            _ => input.Refuse(Name, $"{Name} accepts one file, but the form has {files.Length}."),
        };
    }

    // Without this, a client that misspells the name would get a success response although its file is lost.
    private void RefuseFilesWithOtherNames(RequestInput input)
    {
        if (input.Sources.Any(source => source is FormObjectSource))
            return;
        foreach (string field in input.Form?.Files.Select(file => file.Name) ?? [])
        {
            if (!AcceptsName(field, input))
                input.Refuse(field,
                    $"The request does not accept a file named {field}, and the form has no file named {Name}.");
        }
    }

    private bool TakesField(string field, RequestInput input) =>
        input.NamesOf(this).Any(name => ListTypes.IsFieldOf(field, name));

    private static bool CanReadAllFiles(Type type) =>
        type == typeof(IFormFileCollection) || type == typeof(IFormCollection) || type == typeof(HttpContext)
        || type == typeof(HttpRequest);
}
