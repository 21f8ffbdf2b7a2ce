namespace Catga.FromMediatR.Converting;

/// <summary>Converts one call of <c>AddMediatR</c>. The new calls keep the order of its pipeline.</summary>
internal sealed class MediatRSetup(FileMove move, InvocationExpressionSyntax call, IMethodSymbol method)
{
    private readonly List<(string Contract, string Type)> _processors = [];
    private readonly List<string> _behaviors = [];
    private readonly List<SyntaxNode> _unknown = [];
    private string _publisher = "StopAtFirstFailurePublisher";

    // Before version 12.1, MediatR always scanned for processors.
    private bool _findsProcessors = move.Model.Compilation
        .GetTypeByMetadataName("Microsoft.Extensions.DependencyInjection.MediatRServiceConfiguration")?
        .GetMembers("AddRequestPreProcessor").IsEmpty != false;

    internal void Convert()
    {
        if (method.ReducedFrom is null || call.ArgumentList.Arguments.Any(argument =>
            argument.Expression is not LambdaExpressionSyntax
            && move.Model.GetTypeInfo(argument.Expression).ConvertedType?.Name
                is "Action" or "MediatRServiceConfiguration"))
        {
            move.Leave(call, "Replace this call by AddCatga(), and register each behavior with AddPipelineBehavior.");
            return;
        }

        foreach (SyntaxNode node in call.ArgumentList.DescendantNodes().OrderBy(each => each.Span.End))
            Read(node);
        if (_findsProcessors)
            FindProcessors();
        if (call.ArgumentList.DescendantNodes().OfType<IdentifierNameSyntax>().Any(IsUnknownAssembly))
            move.Leave(call, "AddCatga() finds the handlers of the projects that this one references. Check that.");
        if (_unknown.Count > 0)
        {
            move.Leave(call, "The settings in the comments below have no counterpart. Check whether you need them. "
                + "[NotRegistered] leaves a handler out.");
        }

        Registrations.Replace(move, call, string.Join(move.Break(call.NameOf()!.SpanStart, 1), Write()));
    }

    private IEnumerable<string> Write() =>
    [
        "AddCatga().WithRecommendedDefaults().ResolveHandlersLazily()",
        .. call.ArgumentList.DescendantTrivia()
            .Where(trivia => trivia.Kind() is SyntaxKind.SingleLineCommentTrivia or SyntaxKind.MultiLineCommentTrivia)
            .Select(comment => comment.ToString()),
        .. _unknown.Distinct().SelectMany(node => node.ToString().Split('\n')).Select(line => $"// {line.Trim()}"),
        $".AddNotificationPublisher<{_publisher}>()",

        // Behaviors end in the reverse order of their registration.
        .. _processors.Where(each => each.Contract == Processors.Before)
            .Concat(_processors.Where(each => each.Contract == Processors.After).Reverse()).Distinct()
            .SelectMany(each => new[]
            {
                $".AddTransient(typeof({each.Type}))",
                $".AddPipelineBehavior(typeof({Processors.BehaviorOf(each.Type, each.Contract)}), "
                    + $"lifetime: {move.Lifetime("Transient", call)})",
            }),
        .. _behaviors,
    ];

    private void Read(SyntaxNode node)
    {
        ExpressionSyntax? member = (node as AssignmentExpressionSyntax)?.Left ?? node as InvocationExpressionSyntax;
        if (member is null || move.SymbolOf(member) is not { } setting || !setting.ContainingType.IsOfMediatR())
            return;

        // A setting under a condition keeps that condition only by hand.
        SyntaxNode? condition = node.Ancestors().TakeWhile(each => each != call).LastOrDefault(each =>
            each is ConditionalExpressionSyntax
                or (StatementSyntax and not (BlockSyntax or ExpressionStatementSyntax)));
        bool isKnown = node is AssignmentExpressionSyntax assignment
            ? condition is null && TryAssign(setting.Name, assignment.Right.ToString())
            : setting.Name.StartsWith("RegisterServicesFrom", StringComparison.Ordinal)
                || (condition is null && TryAdd(setting.Name, (InvocationExpressionSyntax)node));
        if (!isKnown)
            _unknown.Add(condition ?? node);
    }

    private bool TryAssign(string setting, string value)
    {
        if (setting == "AutoRegisterRequestProcessors")
            _findsProcessors = value == "true";
        if (setting.StartsWith("NotificationPublisher", StringComparison.Ordinal) && value.Contains("TaskWhenAll"))
        {
            _publisher = "ParallelPublisher";
            move.Leave(call, "ParallelPublisher throws an AggregateException with the failures of all handlers.");
            return true;
        }

        return setting is "AutoRegisterRequestProcessors" or "Lifetime" or "LicenseKey" or "RegisterGenericHandlers"
            || value.Contains("ForeachAwaitPublisher");
    }

    private bool TryAdd(string setting, InvocationExpressionSyntax adding)
    {
        if (Registrations.TypesOf(move, adding) is not [.., var (type, text)])
            return false;

        string? contract = new[] { Processors.Before, Processors.After }
            .FirstOrDefault(each => setting.EndsWith(each.Substring(1), StringComparison.Ordinal));
        if (contract is not null)
        {
            _processors.Add((contract, text));
            return type.IsUnboundGenericType || !type.IsGenericType;
        }

        if (!setting.EndsWith("Behavior", StringComparison.Ordinal))
            return false;

        NewlyActive.CheckBehavior(move, call, type);
        ExpressionSyntax? lifetime = adding.ArgumentList.Arguments.Select(argument => argument.Expression)
            .FirstOrDefault(value => move.Model.GetTypeInfo(value).Type?.Name == "ServiceLifetime");
        _behaviors.Add($".AddPipelineBehavior(typeof({text}){(lifetime is null ? "" : $", lifetime: {lifetime}")})");
        return true;
    }

    private void FindProcessors()
    {
        IAssemblySymbol own = move.Model.Compilation.Assembly;
        IEnumerable<IAssemblySymbol> scanned = call.ArgumentList.DescendantNodes().OfType<SimpleNameSyntax>()
            .Select(name => move.SymbolOf(name)?.ContainingAssembly).OfType<IAssemblySymbol>()
            .Where(MediatRSymbols.UsesMediatR);
        _processors.AddRange(
            from assembly in scanned.Prepend(own).Distinct<IAssemblySymbol>(SymbolEqualityComparer.Default)
            from type in MediatRSymbols.TypesOf(assembly.GlobalNamespace)
            where type is { IsAbstract: false, TypeKind: TypeKind.Class } && !type.IsOfMediatR()
            from contract in type.Interfaces
            where contract.Is(Processors.Before) || contract.Is(Processors.After)
            let name = move.Display(type.IsGenericType ? type.ConstructUnboundGenericType() : type, call)
            select (contract.Name, name));
    }

    private bool IsUnknownAssembly(IdentifierNameSyntax name) =>
        name.Identifier.Text is "AppDomain" or "Load" or "LoadFrom" or "GetEntryAssembly" or "GetCallingAssembly"
        || (move.SymbolOf(name) is IParameterSymbol parameter && parameter.Type.ToDisplayString().Contains("Assembly"));
}
