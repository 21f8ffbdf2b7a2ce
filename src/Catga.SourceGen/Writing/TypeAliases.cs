using Catga.SourceGen.Models;
using Microsoft.CodeAnalysis.CSharp;

namespace Catga.SourceGen.Writing;

/// <summary>Short names for the types that a generated file uses.</summary>
internal sealed class TypeAliases
{
    /// <summary>Names that every generated file uses. An alias must not hide them.</summary>
    private static readonly HashSet<string> ReservedNames =
    [
        "Action", "BehaviorPart", "BehaviorSource", "CancellationToken", "CatgaResult", "ChainPart", "Exception",
        "IAsyncEnumerable", "INext", "INotificationHandler", "IReadOnlyList", "IRequest", "IServiceProvider",
        "IStreamNext", "IStreamRequest", "MethodImplOptions", "NotificationChain", "NotificationRoute",
        "NotificationSubscription", "RequestChain", "RequestRoute", "SequentialNotificationChain", "ServiceLifetime",
        "StreamChain", "StreamRoute", "Type", "ValueTask",
    ];

    private readonly List<KeyValuePair<string, string>> _names = [];

    /// <summary>Adds an alias for a type. If the name is already used, a number is added to it.</summary>
    /// <remarks>Names that differ only in case count as the same, because field names are camel-cased.</remarks>
    internal string Add(string wanted, string typeName)
    {
        string name = wanted;
        for (int number = 2; ReservedNames.Contains(name) || IsUsed(name); number++)
            name = wanted + number;
        _names.Add(new(name, typeName));
        return name;
    }

    private bool IsUsed(string name) =>
        _names.Exists(each => string.Equals(each.Key, name, StringComparison.OrdinalIgnoreCase));

    internal string Add(HandlerOrBehaviorModel part) => Add(part.DisplayName.Replace("@", ""), part.TypeName);

    internal void WriteTo(CodeWriter writer)
    {
        foreach (KeyValuePair<string, string> alias in _names)
            writer.Line($"using {alias.Key} = {alias.Value};");
    }

    /// <summary>Converts a class name to a parameter name, such as <c>auditBehavior</c> or <c>@lock</c>.</summary>
    internal static string Parameter(string name)
    {
        string camel = Camel(name);
        return SyntaxFacts.GetKeywordKind(camel) == SyntaxKind.None ? camel : "@" + camel;
    }

    /// <summary>Converts a class name to a field name, such as <c>_auditBehavior</c>.</summary>
    internal static string Field(string name) => "_" + Camel(name);

    private static string Camel(string name) => char.ToLowerInvariant(name[0]) + name.Substring(1);
}
