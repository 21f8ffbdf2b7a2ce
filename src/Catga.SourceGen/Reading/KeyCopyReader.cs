using Catga.SourceGen.Models;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Catga.SourceGen.Reading;

/// <summary>Finds the places to which a handler copies an ID, such as its response or a member of an event.</summary>
/// <remarks>
/// A place counts only if every assignment to it copies that ID, and the code after a save is ignored. If the place is
/// empty at run time, while such an entity waits for its key, the handler has copied the key before the save.
/// </remarks>
internal sealed class KeyCopyReader(Compilation compilation, CancellationToken cancellationToken)
{
    private readonly Dictionary<string, string?> _places = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<ISymbol, string?> _variables = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ISymbol> _loadedRows = new(SymbolEqualityComparer.Default);
    private readonly HashSet<SyntaxNode> _visited = [];

    // Binding the body of every handler would slow the build.
    internal static bool MayCopy(SyntaxNode node) =>
        node is MethodDeclarationSyntax { Identifier.Text: "HandleAsync", ParameterList.Parameters.Count: 2 }
        && node.Parent!.DescendantNodes().OfType<MemberAccessExpressionSyntax>().ToArray() is var members
        && members.Any(IsAdd)
        && members.Any(member => IsId(member.Name.Identifier.Text) || (IsAdd(member) && member.Parent
            is InvocationExpressionSyntax { ArgumentList.Arguments: var arguments }
            && arguments.FirstOrDefault()?.Expression is IdentifierNameSyntax));

    /// <summary>Lists the copies, each as its message, ID and place: <c>Buy Order.Id Receipt.Id</c>.</summary>
    /// <remarks>The place of the response itself is empty.</remarks>
    internal static EquatableArray<string> Read(GeneratorSyntaxContext context, CancellationToken cancellationToken)
    {
        var handle = (IMethodSymbol)context.SemanticModel.GetDeclaredSymbol(context.Node, cancellationToken)!;
        KeyCopyReader reader = new(context.SemanticModel.Compilation, cancellationToken);
        reader.Visit(context.Node, handle);
        return reader._places.Where(place => place.Value is not null)
            .Select(place => $"{handle.Parameters[0].Type.MetadataName} {place.Value} {place.Key}").ToEquatableArray();
    }

    private static bool IsAdd(MemberAccessExpressionSyntax member) => IsAdd(member.Name.Identifier.Text);

    private static bool IsAdd(string method) => method is "Add" or "AddAsync" or "Insert" or "InsertAsync";

    // A method that gets the thing to save, such as a file, does not save the context.
    private static bool IsSave(IMethodSymbol method) => HasPrefix(method.Name, "Save", "Commit")
        && method.Parameters.All(each => each.Type.Name is nameof(CancellationToken) or nameof(Boolean));

    private static bool IsQuery(IOperation value) =>
        value.DescendantsAndSelf().OfType<IInvocationOperation>().Select(call => call.TargetMethod.Name).ToArray()
            is var methods
        && methods.Any(method => HasPrefix(method, "Find", "First", "Single", "Last")) && !methods.Any(IsAdd);

    private static bool HasPrefix(string method, params string[] prefixes) =>
        prefixes.Any(prefix => method.StartsWith(prefix, StringComparison.Ordinal));

    private static bool IsId(string name) => name.EndsWith("Id", StringComparison.OrdinalIgnoreCase);

    private static void Assign<T>(Dictionary<T, string?> targets, T target, string? id) =>
        targets[target] = targets.TryGetValue(target, out string? earlier) && earlier != id ? null : id;

    /// <summary>Reads a method and those that it calls. Only the handler's own method has the response.</summary>
    private void Visit(SyntaxNode method, IMethodSymbol? handle)
    {
        if (!compilation.ContainsSyntaxTree(method.SyntaxTree) || !_visited.Add(method))
            return;

        SemanticModel model = compilation.GetSemanticModel(method.SyntaxTree);
        BlockSyntax? saved = null;
        foreach (IOperation step in model.GetOperation(method, cancellationToken).Descendants())
        {
            if (step is IInvocationOperation call && IsAdd(call.TargetMethod.Name))
            {
                saved = null;
                _loadedRows.ExceptWith(call.Descendants().OfType<ILocalReferenceOperation>().Select(row => row.Local));
            }

            if (saved?.Contains(step.Syntax) == true)
                continue;
            if (step is IInvocationOperation save && IsSave(save.TargetMethod))
                saved = step.Syntax.FirstAncestorOrSelf<StatementSyntax>()?.Parent as BlockSyntax;

            switch (step)
            {
                case IVariableDeclaratorOperation { Initializer.Value: var value } variable:
                    if (IsQuery(value))
                        _loadedRows.Add(variable.Symbol);
                    Assign(_variables, variable.Symbol, IdOf(value));
                    break;
                case IAssignmentOperation { Target: ILocalReferenceOperation variable } assignment:
                    Assign(_variables, variable.Local, IdOf(assignment.Value));
                    break;
                case IAssignmentOperation { Target: IPropertyReferenceOperation member } assignment:
                    string place = $"{member.Instance?.Type?.MetadataName}.{member.Property.Name}";
                    Assign(_places, place, IdOf(assignment.Value));
                    break;
                case IArgumentOperation { Parent: IObjectCreationOperation created } argument:
                    Assign(_places, $"{created.Type?.MetadataName}.{argument.Parameter?.Name}", IdOf(argument.Value));
                    break;
                case IInvocationOperation { TargetMethod.DeclaringSyntaxReferences: { Length: 1 } called }:
                    Visit(called[0].GetSyntax(cancellationToken), handle: null);
                    break;
                case IReturnOperation { ReturnedValue: { } value } when handle is not null
                    && SymbolEqualityComparer.Default.Equals(
                        model.GetEnclosingSymbol(value.Syntax.SpanStart, cancellationToken), handle):
                    Return(value);
                    break;
            }
        }
    }

    private void Return(IOperation value)
    {
        IOperation?[] inner = value switch
        {
            IConversionOperation conversion => [conversion.Operand],
            IConditionalOperation choice => [choice.WhenTrue, choice.WhenFalse],
            IObjectCreationOperation { Type: INamedTypeSymbol { Arity: > 0 }, Arguments: { Length: 1 } all } =>
                [all[0].Value],
            IInvocationOperation { TargetMethod.Name: "Success" or "FromResult", Arguments: { Length: 1 } all } =>
                [all[0].Value],
            _ => [],
        };
        foreach (IOperation each in inner.OfType<IOperation>())
            Return(each);
        if (inner.Length == 0 && value.Type is { IsValueType: true })
            Assign(_places, "", IdOf(value));
    }

    private string? IdOf(IOperation value) => value switch
    {
        IConversionOperation conversion => IdOf(conversion.Operand),
        ILocalReferenceOperation variable => _variables.TryGetValue(variable.Local, out string? id) ? id : null,
        IPropertyReferenceOperation { Instance: ILocalReferenceOperation row } when _loadedRows.Contains(row.Local) =>
            null,
        IPropertyReferenceOperation { Instance.Type: { } type, Property.Name: var name } when IsId(name) =>
            $"{type.MetadataName}.{name}",
        _ => null,
    };
}
