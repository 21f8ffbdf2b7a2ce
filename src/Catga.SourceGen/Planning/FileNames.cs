using Catga.SourceGen.Models;

namespace Catga.SourceGen.Planning;

/// <summary>The file names and namespaces of generated code.</summary>
internal static class FileNames
{
    private static readonly string[] OtherNames = ["Catga.AddCatga", "Catga.Interceptors", "Catga.Module"];

    /// <summary>The file name for one message. It changes only when the message is renamed or moved.</summary>
    /// <param name="message">The message.</param>
    /// <param name="repeated">The messages whose names differ from others only in case.</param>
    internal static string Of(MessageModel message, IReadOnlyList<string> repeated)
    {
        int index = repeated.TakeWhile(name => name != message.TypeName).Count();
        return index == repeated.Count ? $"{Plain(message)}.g.cs" : $"{Plain(message)}.{index + 2}.g.cs";
    }

    /// <summary>Finds the messages whose file name is taken. The compiler ignores the case of these names.</summary>
    internal static EquatableArray<string> Repeated(IEnumerable<MessageModel> messages) =>
        messages
            .GroupBy(Plain, StringComparer.OrdinalIgnoreCase)
            .SelectMany(same => same.Select(message => message.TypeName)
                .OrderBy(name => name, StringComparer.Ordinal)
                .Skip(OtherNames.Contains(same.Key, StringComparer.OrdinalIgnoreCase) ? 0 : 1))
            .OrderBy(name => name, StringComparer.Ordinal)
            .ToEquatableArray();

    /// <summary>The namespace of the generated code for a message.</summary>
    /// <remarks>
    /// The name ends with Chains, so that it never equals the namespace of other messages. Otherwise, the code for
    /// messages in Shop could see a namespace Shop.Request, and could not use Request as an alias.
    /// </remarks>
    internal static string Namespace(ProjectModel project, MessageModel message) =>
        message.CodeNamespace.Length == 0
            ? $"{project.Namespace}.Chains"
            : $"{project.Namespace}.{message.CodeNamespace}.Chains";

    private static string Plain(MessageModel message) =>
        message.CodeNamespace.Length == 0
            ? message.CodeName
            : $"{message.CodeNamespace.Replace("@", "")}.{message.CodeName}";

    internal static string RouteOf(ProjectModel project, MessageModel message) =>
        $"global::{Namespace(project, message)}.{message.CodeName}Route";
}
