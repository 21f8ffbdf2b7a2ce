namespace Catga.FromMediatR.Conversion;

/// <summary>Converts one <c>AddMediatR</c> call. Code that has no exact equivalent becomes a flagged comment.</summary>
internal sealed class AddMediatRConverter(
    FileConversion file, InvocationExpressionSyntax call, IInvocationOperation setup)
{
    private readonly List<(string Contract, string Type)> _processors = [];
    private readonly List<string> _behaviors = [];
    private readonly List<string> _unknown = [];
    private readonly AssemblyScanComparison _assemblies = new(file.Project.Solution);
    private readonly List<INamedTypeSymbol> _processorTypes = [];
    private INamedTypeSymbol? _firstBehavior;
    private string _publisher = "StopAtFirstFailurePublisher";
    private bool _hasProcessorStep;
    private bool _skipsCalls;

    private SimpleNameSyntax Name => call.NameOf()!;

    internal void Convert()
    {
        ExpressionSyntax[] arguments = [.. call.ArgumentList.Arguments.Select(argument => argument.Expression)];
        if (file.SymbolOf(call) is IMethodSymbol { ReducedFrom: null } || call.ArgumentList.ContainsDirectives
            || arguments.Any(value => value is not LambdaExpressionSyntax
                && file.Model.GetTypeInfo(value).ConvertedType?.Name is "Action" or "MediatRServiceConfiguration"))
        {
            file.Flag(Name, "Replace this call with AddCatga(), and register each behavior with AddPipelineBehavior.");
            return;
        }

        foreach (LambdaExpressionSyntax lambda in arguments.OfType<LambdaExpressionSyntax>())
        {
            foreach (SyntaxNode step in lambda.Block?.Statements.AsEnumerable<SyntaxNode>() ?? [lambda.Body])
                Read((step as ExpressionStatementSyntax)?.Expression ?? step);
        }

        foreach (string advice in _assemblies.Compare(setup))
            file.Flag(Name, advice);
        CheckProcessors();
        if (_unknown.Count > 0)
        {
            file.Flag(Name, "The code in the comments below has no exact equivalent. If you need it, use "
                + "AddPipelineBehavior for a behavior or processor, and [NotRegistered] to exclude a handler."
                + (_skipsCalls ? " The calls that its return skipped now always run. Restore the condition." : ""));
        }

        bool hasBoundary = _hasProcessorStep
            && AsyncBoundaryBehaviorWriter.IsNeeded(file.Project.Solution, _processorTypes, _firstBehavior);
        if (hasBoundary)
            AsyncBoundaryBehaviorWriter.Declare(file, call);
        ServiceRegistrationConverter.Replace(file, call, Write(hasBoundary));
    }

    private string Write(bool hasBoundary)
    {
        string[] comments =
        [
            .. call.ArgumentList.DescendantTrivia()
                .Where(each => each.Kind() is SyntaxKind.SingleLineCommentTrivia or SyntaxKind.MultiLineCommentTrivia)
                .Select(comment => comment.ToString()),
            .. _unknown.SelectMany(code => code.Split('\n')).Select(line => $"// {line.Trim()}".TrimEnd()),
        ];
        string[] lines =
        [
            .. comments,
            ".ResolveHandlersLazily().ResolveHandlersInCallerScope()",
            $".AddNotificationPublisher<{_publisher}>()",
            .. hasBoundary
                ? [$".AddPipelineBehavior(typeof({AsyncBoundaryBehaviorWriter.Name}<,>))"]
                : Array.Empty<string>(),

            // Behaviors end in the reverse order of their registration.
            .. _processors.Distinct().Where(each => each.Contract == ProcessorConverter.Before)
                .Concat(_processors.Distinct().Where(each => each.Contract == ProcessorConverter.After).Reverse())
                .SelectMany(each => new[]
                {
                    $".AddTransient(typeof({each.Type}))",
                    $".AddPipelineBehavior(typeof({ProcessorConverter.BehaviorOf(each.Type, each.Contract)}))",
                }),
            .. _behaviors,
        ];
        return "AddCatga()" + (comments.Length > 0 ? file.NewLine : "")
            + string.Concat(lines.Select(line => file.Break(Name.SpanStart, 1) + line));
    }

    private void Read(SyntaxNode step)
    {
        switch (step)
        {
            case AssignmentExpressionSyntax assignment when file.SymbolOf(assignment.Left) is { } setting
                && setting.IsOfMediatR() && TryAssign(setting.Name, assignment.Right):
            case IdentifierNameSyntax:
                break;
            case LocalDeclarationStatementSyntax { Declaration.Type: var type }
                when file.SymbolOf(type)?.Name == "Assembly":
                break;
            case InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax access } link
                when file.SymbolOf(link) is IMethodSymbol method && method.IsOfMediatR():
                Read(access.Expression);
                if (!AssemblyScanComparison.IsScan(method) && !TryAdd(method.Name, link))
                    _unknown.Add($"{access.Name}{link.ArgumentList}");
                break;
            default:
                _unknown.Add(step.ToString());
                _skipsCalls |= step.DescendantNodesAndSelf(each => each is not AnonymousFunctionExpressionSyntax)
                    .Any(each => each is ReturnStatementSyntax);
                break;
        }
    }

    private bool TryAssign(string setting, ExpressionSyntax value)
    {
        string? named = file.Model.GetOperation(value) switch
        {
            ITypeOfOperation type => type.TypeOperand.Name,
            IObjectCreationOperation creation => creation.Type?.Name,
            IFieldReferenceOperation constant => constant.Field.Name,
            _ => null,
        };
        if (setting is "NotificationPublisher" or "NotificationPublisherType" && named == "TaskWhenAllPublisher")
        {
            _publisher = "ParallelPublisher";
            file.Flag(Name, "ParallelPublisher throws an AggregateException with the exceptions of all handlers. "
                + "MediatR threw only the first one. Check your catch blocks.");
            return true;
        }

        // Each generic handler is flagged at its declaration.
        return (setting, named) is ("LicenseKey" or "RegisterGenericHandlers", _)
            or ("Lifetime", "Transient" or "Scoped")
            or ("NotificationPublisher" or "NotificationPublisherType", "ForeachAwaitPublisher");
    }

    private bool TryAdd(string setting, InvocationExpressionSyntax adding)
    {
        ExpressionSyntax? lifetime = adding.ArgumentList.Arguments.Select(argument => argument.Expression)
            .FirstOrDefault(value => file.Model.GetTypeInfo(value).Type?.Name == "ServiceLifetime");
        if (ServiceRegistrationConverter.TypesOf(file.Model, adding, except: lifetime)
            is not [.., var (type, text)] named)
            return false;

        string? contract = new[] { ProcessorConverter.Before, ProcessorConverter.After }
            .FirstOrDefault(each => setting.EndsWith(each.Substring(1), StringComparison.Ordinal));
        if (contract is not null)
        {
            _hasProcessorStep = true;
            if (type is { IsGenericType: true, IsUnboundGenericType: false }
                || !ProcessorConverter.HasBehavior(type.OriginalDefinition))
            {
                return false;
            }

            _processors.Add((contract, text));
            _processorTypes.Add(type);
            return lifetime is null;
        }

        // Catga uses all behavior interfaces of the class, and MediatR only those that the call selects.
        HandlerKind kind = setting.Contains("Stream") ? HandlerKind.StreamBehavior : HandlerKind.Behavior;
        HandlerKind[] kinds =
            [.. MediatRSymbols.ContractsOf(type).Where(MediatRSymbols.IsBehavior).Select(MediatRSymbols.KindOf)];
        if (!setting.EndsWith("Behavior", StringComparison.Ordinal) || kinds.Any(each => each != kind)
            || (named.Length > 1 && kinds.Length != 1))
        {
            return false;
        }

        NewlyActiveHandlerCheck.CheckBehavior(file, Name, type);
        _firstBehavior ??= kind == HandlerKind.Behavior ? type : null;
        _behaviors.Add($".AddPipelineBehavior(typeof({text}){(lifetime is null ? "" : $", lifetime: {lifetime}")})");
        return true;
    }

    private void CheckProcessors()
    {
        if (_processors.Count > 0 && file.Project.Solution.CallsBeside(call, "AddMediatR")
            .Any(other => other.Syntax.ToString().Contains("Processor")))
        {
            file.Flag(Name, "Another AddMediatR call also has processors, and MediatR ran them together. Catga runs "
                + "them in registration order among the behaviors. Reorder the AddPipelineBehavior calls.");
        }

        // Before version 12.1, MediatR always scanned for processors.
        if (file.Model.Compilation
            .GetTypeByMetadataName("Microsoft.Extensions.DependencyInjection.MediatRServiceConfiguration")?
            .GetMembers("AddRequestPreProcessor").IsEmpty == false)
        {
            return;
        }

        string?[] scanned = _assemblies.ListAssemblies(setup);
        _processorTypes.AddRange(file.Project.Solution.Types.Where(type => ProcessorConverter.HasBehavior(type)
            && scanned.Any(name => name is null || name == type.ContainingAssembly.Name)));
        _processors.AddRange(
            from type in _processorTypes
            from contract in type.Interfaces
            where ProcessorConverter.IsContract(contract)
            let name = file.Display(type.IsGenericType ? type.ConstructUnboundGenericType() : type, call)
            select (contract.Name, name));
        if (_processors.Count > 0)
            file.Flag(Name, "MediatR found the processors below by scanning. Check their order among the behaviors.");

        // Before version 12, AddMediatR was in a separate package, and always added the behaviors for processors.
        _hasProcessorStep = _processors.Count > 0 || setup.TargetMethod.ContainingAssembly.Name != "MediatR";
    }
}
