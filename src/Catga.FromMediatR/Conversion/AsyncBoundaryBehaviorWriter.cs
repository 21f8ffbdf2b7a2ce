namespace Catga.FromMediatR.Conversion;

/// <summary>Writes a behavior that only awaits the rest of the pipeline.</summary>
/// <remarks>
/// MediatR's async behaviors for processors wrap every request, even one without a processor. They keep the AsyncLocal
/// values of a handler that is not async from reaching the caller, and put its exceptions into the task.
/// </remarks>
internal static class AsyncBoundaryBehaviorWriter
{
    // HandlerList omits the behavior with this name.
    internal const string Name = "MediatRAsyncBoundary";

    private static readonly string[] Lines =
    [
        "// Keeps AsyncLocal values that a handler sets from reaching the caller, as MediatR's processor step did.",
        $"private sealed class {Name}<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>",
        "{",
        "\tpublic async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(",
        "\t\tTRequest request, TNext next, CancellationToken cancellationToken)",
        "\t\twhere TNext : struct, INext<TRequest, TResponse> =>",
        "\t\tawait next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);",
        "}",
    ];

    /// <summary>Returns false if another async behavior takes its place, or if no step needs it.</summary>
    /// <param name="solution">The solution.</param>
    /// <param name="processors">The processors. Their behaviors are async, and run first.</param>
    /// <param name="firstBehavior">The behavior that runs next; null if there is none.</param>
    internal static bool IsNeeded(
        SolutionFacts solution, IEnumerable<INamedTypeSymbol> processors, INamedTypeSymbol? firstBehavior)
    {
        if (processors.Any(WrapsAllRequests) || (firstBehavior is not null && WrapsAllRequests(firstBehavior)
            && MediatRSymbols.HandleMethodsOf(firstBehavior, HandlerKind.Behavior).All(each => each.HasAsyncBody())))
        {
            return false;
        }

        return solution.Types.SelectMany(type => MediatRSymbols.HandleMethodsOf(type, HandlerKind.Request)
                .Concat(MediatRSymbols.HandleMethodsOf(type, HandlerKind.Behavior)))
            .Any(handle => SynchronousCode.IsObservable(solution, handle));
    }

    /// <summary>Declares the behavior in the class of a call, or after the top-level statements.</summary>
    internal static void Declare(FileConversion file, InvocationExpressionSyntax call)
    {
        TypeDeclarationSyntax? owner = call.Ancestors().OfType<TypeDeclarationSyntax>()
            .LastOrDefault(type => type is { Arity: 0, CloseBraceToken.RawKind: > 0 });
        if (!file.BoundaryOwners.Add(owner))
            return;

        file.ImportType("System.Threading", "CancellationToken", call);
        file.ImportType("System.Threading.Tasks", "ValueTask", call);
        if (owner is null)
        {
            string code = string.Join(file.NewLine, Lines).Replace("private ", "file ").Replace("\t", "    ");
            file.Edits.InsertBefore(file.Text.Length, file.NewLine + code + file.NewLine);
        }
        else
        {
            int end = owner.CloseBraceToken.GetPreviousToken().FullSpan.End;
            file.Edits.InsertBefore(end, file.Indent(owner.SpanStart, Lines) + file.NewLine);
        }
    }

    // Every request satisfies notnull and the interfaces of all requests.
    private static bool WrapsAllRequests(INamedTypeSymbol step) =>
        step.OriginalDefinition is { Arity: > 0 } open
        && open.AllInterfaces.Where(MediatRSymbols.IsOfMediatR).SelectMany(each => each.TypeArguments).All(each =>
            each is ITypeParameterSymbol
            {
                HasReferenceTypeConstraint: false, HasValueTypeConstraint: false, HasConstructorConstraint: false,
            } parameter
            && parameter.ConstraintTypes.All(constraint => parameter.Ordinal == 0 && IsOfAllRequests(constraint)));

    private static bool IsOfAllRequests(ITypeSymbol type) => type.Is("IBaseRequest")
        || (type.Is("IRequest") && type is INamedTypeSymbol { TypeArguments: [ITypeParameterSymbol] });
}
