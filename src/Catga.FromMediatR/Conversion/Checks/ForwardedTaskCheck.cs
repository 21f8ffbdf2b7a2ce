namespace Catga.FromMediatR.Conversion;

/// <summary>Flags a <c>Send</c> call whose caller can notice that it no longer gets the handler's own task.</summary>
/// <remarks>
/// The new task comes from an async method. It differs only if the handler's task did not, and the difference is
/// visible only to code that reads the state of a task instead of awaiting it.
/// </remarks>
internal static class ForwardedTaskCheck
{
    internal static void Check(FileConversion file, InvocationExpressionSyntax call)
    {
        SolutionFacts solution = file.Project.Solution;
        if (!call.IsAwaited() && call.Parent is not (ReturnStatementSyntax or ArrowExpressionClauseSyntax)
            && call.ArgumentList.Arguments is [var request, ..]
            && MockConverter.FindSetup(file, call) is null
            && file.Model.GetTypeInfo(request.Expression).Type is { } type
            && solution.HandlersOf(type)
                .SelectMany(handler => MediatRSymbols.HandleMethodsOf(handler, HandlerKind.Request))
                .Any(handle => handle.Parameters[0].Type.Name == type.Name && ReturnsOtherTask(solution, handle, []))
            && file.Model.GetOperation(call) is { } operation && ReadsState(solution, BodyOf(operation), []))
        {
            file.Flag(call, "This is no longer the task that the handler returned. It has only its first exception, "
                + "and an OperationCanceledException makes it Canceled instead of Faulted. Check code that reads "
                + "Exception or Status, or catches AggregateException.");
        }
    }

    private static IOperation BodyOf(IOperation operation) =>
        operation.Parent is { } parent ? BodyOf(parent) : operation;

    // Returns false if each task that the method returns is already completed, or comes from an async method.
    private static bool ReturnsOtherTask(SolutionFacts solution, IMethodSymbol method, HashSet<SyntaxNode> visited) =>
        solution.TargetsOf(method) is not [_, ..] targets || targets.Any(target => !target.HasAsyncBody()
            && (target.DeclaringSyntaxReferences.IsEmpty || BodiesOf(solution, target, visited)
                .SelectMany(ReturnedValues).Any(task => IsOtherTask(solution, task, visited))));

    private static IEnumerable<IOperation> ReturnedValues(IOperation code) =>
        code.ChildOperations.SelectMany(each => each switch
        {
            IAnonymousFunctionOperation or ILocalFunctionOperation => [],
            IReturnOperation { ReturnedValue: { } value } => [value],
            _ => ReturnedValues(each),
        });

    private static bool IsOtherTask(SolutionFacts solution, IOperation task, HashSet<SyntaxNode> visited) => task switch
    {
        IInvocationOperation { TargetMethod: { Name: "FromResult", ContainingType.Name: "Task" } } => false,
        IPropertyReferenceOperation completed when completed.Property.Is("Task") => false,
        IInvocationOperation call => ReturnsOtherTask(solution, call.TargetMethod, visited),
        IConversionOperation { OperatorMethod: null } conversion => IsOtherTask(solution, conversion.Operand, visited),
        IConditionalOperation choice =>
            IsOtherTask(solution, choice.WhenTrue, visited) || IsOtherTask(solution, choice.WhenFalse!, visited),
        _ => task is not IThrowOperation,
    };

    // Examines a member, the methods to which it passes tasks, and the classes in which it stores them.
    private static bool ReadsState(SolutionFacts solution, IOperation body, HashSet<SyntaxNode> visited) =>
        body.Descendants().Any(each => each switch
        {
            IPropertyReferenceOperation { Property: var property } when IsTask(property.ContainingType) =>
                property.Name is "Exception" or "Status" or "IsFaulted" or "IsCanceled" or "Result",
            IInvocationOperation { TargetMethod: var method } when IsTask(method.ContainingType) =>
                method.Name is "Wait" or "WaitAll" or "ContinueWith",
            IInvocationOperation call when call.Arguments.Any(argument => HasTasks(argument.Value.Type)) =>
                solution.TargetsOf(call.TargetMethod).SelectMany(target => BodiesOf(solution, target, visited))
                    .Any(other => ReadsState(solution, other, visited)),
            IMemberReferenceOperation { Member: var member } when HasTasks(each.Type) =>
                member.ContainingType.GetMembers().SelectMany(other => BodiesOf(solution, other, visited))
                    .Any(other => ReadsState(solution, other, visited)),
            _ => false,
        });

    private static IEnumerable<IOperation> BodiesOf(
        SolutionFacts solution, ISymbol member, HashSet<SyntaxNode> visited) =>
        member.DeclaringSyntaxReferences.Select(each => each.GetSyntax()).Where(visited.Add)
            .Select(solution.FindOperation).OfType<IOperation>();

    private static bool IsTask(ITypeSymbol type) => type is { Name: "Task", ContainingNamespace.Name: "Tasks" };

    private static bool HasTasks(ITypeSymbol? type) => type switch
    {
        IArrayTypeSymbol array => HasTasks(array.ElementType),
        INamedTypeSymbol named => IsTask(named) || named.TypeArguments.Any(HasTasks),
        _ => false,
    };
}
