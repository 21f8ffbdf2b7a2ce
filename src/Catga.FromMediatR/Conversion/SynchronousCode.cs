namespace Catga.FromMediatR.Conversion;

/// <summary>Determines whether a program can notice that a <c>Handle</c> method is not async.</summary>
/// <remarks>
/// An async method keeps the AsyncLocal values that it sets from its caller, and puts its exceptions into its task.
/// This class follows every call that runs before an async method starts. Unknown code can have both effects.
/// </remarks>
internal sealed class SynchronousCode
{
    private readonly SolutionFacts _solution;
    private readonly HashSet<ISymbol> _visited = new(SymbolEqualityComparer.Default);

    private SynchronousCode(SolutionFacts solution) => _solution = solution;

    // Each value includes the earlier ones.
    private enum Effect
    {
        None,
        Throws,
        SetsAsyncLocal,
    }

    internal static bool IsObservable(SolutionFacts solution, IMethodSymbol handle) =>
        !solution.IsComplete || new SynchronousCode(solution).EffectOfCall(handle) switch
        {
            Effect.None => false,
            Effect.Throws => !solution.IsAlwaysAwaited(handle.Parameters[0].Type),
            _ => true,
        };

    private static Effect Worst(IEnumerable<Effect> effects) => effects.DefaultIfEmpty().Max();

    // These parts of .NET and EF Core only compute values, or build and start queries.
    private static bool IsComputation(IMethodSymbol method) =>
        (method.ContainingNamespace.ToDisplayString(), method.ContainingType) switch
        {
            ("System.Linq" or "System.Collections.Generic", _) => true,
            ("System", { IsValueType: true } or { Name: "String" or "Math" or "Array" }) => true,
            ("System", var type) => MediatRSymbols.BasesOf(type).Append(type).Any(each => each.Name == "Exception"),
            ("System.Threading", { Name: "CancellationToken" }) => method.Name is not ("Register" or "UnsafeRegister"),
            ("System.Threading.Tasks", { Name: "Task" or "ValueTask" }) => method.Name != "RunSynchronously",
            ("Microsoft.EntityFrameworkCore", { Name: "EntityFrameworkQueryableExtensions" }) => true,
            ("Microsoft.EntityFrameworkCore", { Name: "DbContext" }) => method.Name == "Set",
            _ => false,
        };

    private Effect EffectOfCall(IMethodSymbol? method) => method switch
    {
        null or { Name: "FromResult" or "get_CompletedTask", ContainingType.Name: "Task" } => Effect.None,
        { MethodKind: MethodKind.Constructor, ContainingType.SpecialType: SpecialType.System_Object } => Effect.None,

        // The rest of the pipeline is examined separately.
        _ when method.ContainingType.IsNext() || method.ContainingType.Is("Unit") => Effect.None,
        _ when IsComputation(method) => Effect.Throws,
        _ => _solution.TargetsOf(method) is [_, ..] targets
            ? Worst(targets.Select(EffectOfBody))
            : Effect.SetsAsyncLocal,
    };

    private Effect EffectOfBody(IMethodSymbol method)
    {
        if (method.HasAsyncBody() || !_visited.Add(method.OriginalDefinition))
            return Effect.None;

        if (method is { IsExtern: true } or { MethodKind: MethodKind.DelegateInvoke }
            || !method.ContainingType.Locations.Any(location => location.IsInSource))
        {
            return Effect.SetsAsyncLocal;
        }

        IEnumerable<SyntaxNode> code =
            (method.PartialImplementationPart ?? method).DeclaringSyntaxReferences.Select(each => each.GetSyntax());
        if (method.MethodKind != MethodKind.Constructor)
            return Worst(code.Select(EffectOfCode));

        IEnumerable<SyntaxNode> initializers = method.ContainingType.GetMembers()
            .Where(member => member is IFieldSymbol or IPropertySymbol && !member.IsStatic)
            .SelectMany(member => member.DeclaringSyntaxReferences)
            .SelectMany(each => each.GetSyntax().ChildNodes().OfType<EqualsValueClauseSyntax>());
        return Worst(code.Concat(initializers).Select(EffectOfCode)
            .Concat(method.ContainingType.BaseType?.InstanceConstructors.Select(EffectOfCall) ?? []));
    }

    // An automatic property has no operation.
    private Effect EffectOfCode(SyntaxNode code) =>
        _solution.FindOperation(code) is { } body ? EffectOf(body) : Effect.None;

    private Effect EffectOf(IOperation operation) => operation switch
    {
        IAnonymousFunctionOperation { Symbol.IsAsync: true } or ILocalFunctionOperation { Symbol.IsAsync: true }
            or IConversionOperation { Type.Name: "Expression" } or INameOfOperation => Effect.None,
        _ => Worst(operation.ChildOperations.Select(EffectOf).Append(EffectOfStep(operation))),
    };

    private Effect EffectOfStep(IOperation operation) => operation switch
    {
        IInvocationOperation call => EffectOfCall(call.TargetMethod),
        IMethodReferenceOperation group => EffectOfCall(group.Method),
        IObjectCreationOperation creation => EffectOfCall(creation.Constructor),
        IPropertyReferenceOperation { Property: var property } => Worst(
        [
            EffectOfCall(property.GetMethod),
            operation.Parent is IAssignmentOperation or IIncrementOrDecrementOperation or ITupleOperation
                ? EffectOfCall(property.SetMethod)
                : Effect.None,
        ]),
        IConversionOperation { OperatorMethod: { } method } => EffectOfCall(method),
        IBinaryOperation { OperatorMethod: { } method } => EffectOfCall(method),
        IUnaryOperation { OperatorMethod: { } method } => EffectOfCall(method),
        ICompoundAssignmentOperation { OperatorMethod: { } method } => EffectOfCall(method),
        IIncrementOrDecrementOperation { OperatorMethod: { } method } => EffectOfCall(method),
        IArgumentOperation { Value: { Type.TypeKind: TypeKind.Delegate } and not IDelegateCreationOperation }
            or { Type.TypeKind: TypeKind.Dynamic } or IUsingOperation or IUsingDeclarationOperation
            or IEventAssignmentOperation or ITypeParameterObjectCreationOperation
            or IDynamicObjectCreationOperation => Effect.SetsAsyncLocal,
        IConversionOperation { Conversion.IsImplicit: true } or IMethodBodyBaseOperation or IBlockOperation
            or IReturnOperation or IArgumentOperation or IParameterReferenceOperation or ILocalReferenceOperation
            or IFieldReferenceOperation or IInstanceReferenceOperation or ILiteralOperation or IDefaultValueOperation
            or IConditionalOperation or IVariableDeclarationGroupOperation or IVariableDeclarationOperation
            or IVariableDeclaratorOperation or ISymbolInitializerOperation or IExpressionStatementOperation
            or ISimpleAssignmentOperation or IObjectOrCollectionInitializerOperation => Effect.None,
        _ => Effect.Throws,
    };
}
