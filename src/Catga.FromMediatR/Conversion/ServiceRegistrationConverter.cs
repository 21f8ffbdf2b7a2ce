namespace Catga.FromMediatR.Conversion;

/// <summary>Converts the container registrations that have an exact equivalent, and flags the others.</summary>
/// <remarks><see cref="RemainingTypeNameConverter"/> flags handler and behavior interfaces left in a call.</remarks>
internal static class ServiceRegistrationConverter
{
    internal static void Convert(FileConversion file, InvocationExpressionSyntax call, IMethodSymbol method)
    {
        NewlyActiveHandlerCheck.CheckCall(file, call, method);
        if (call.NameOf() is not { } name)
            return;

        if (method.Is("AddMediatR") && file.Model.GetOperation(call) is IInvocationOperation setup)
        {
            new AddMediatRConverter(file, call, setup).Convert();
        }
        else if (method.Name is "AsImplementedInterfaces" or "AsSelfWithInterfaces"
            || method is { Name: "AsSelf", ContainingNamespace.Name: "Scrutor" })
        {
            file.Flag(name, "If this call registers handlers or behaviors, exclude them. AddCatga() registers "
                + "handlers, and AddPipelineBehavior registers behaviors.");
        }
        else if (IsOfContainer(method) && !TryConvert(file, call, method))
        {
            CheckService(file, call, method);
            CheckUnknownService(file, call, method);
        }
    }

    /// <summary>Flags a registration whose service type is not constant, and could be the class of a handler.</summary>
    internal static void CheckUnknownService(FileConversion file, ExpressionSyntax call, IMethodSymbol method)
    {
        if (method.ContainingType.Name
            is not ("ServiceCollectionServiceExtensions" or "ServiceCollectionDescriptorExtensions"
                or "ServiceDescriptor"))
        {
            return;
        }

        IArgumentOperation[] arguments =
            [.. file.Model.GetOperation(call)?.ChildOperations.OfType<IArgumentOperation>() ?? []];
        IOperation? named = Array.Find(arguments, each => each.Parameter?.Name is "serviceType" or "service")?.Value;
        ITypeSymbol? service = method.TypeArguments.FirstOrDefault() ?? (named as ITypeOfOperation)?.TypeOperand;
        bool isUnknown = service is ITypeParameterSymbol || (service is null && named is not null);
        bool isTransientClass = method is { Name: "AddTransient", Arity: 0, Parameters.Length: 1 };
        IEnumerable<ITypeSymbol> constraints = (service as ITypeParameterSymbol)?.ConstraintTypes ?? [];
        if (isUnknown && !isTransientClass && file.Project.Solution.Types.Any(type => IsCalled(type)
            && constraints.All(constraint => constraint is ITypeParameterSymbol
                || MediatRSymbols.BasesOf(type).Append(type).Any(each => each.Name == constraint.Name))))
        {
            file.Flag(call, "This service type is not constant. If it is the class of a handler, behavior or "
                + "processor, Catga shares this registration, but MediatR created its own instance. Exclude such "
                + "classes, or check their lifetime.");
        }
    }

    /// <summary>The types that a call names. The result is empty unless all its arguments are constant types.</summary>
    internal static (INamedTypeSymbol Type, string Text)[] TypesOf(
        SemanticModel model, InvocationExpressionSyntax call, ExpressionSyntax? except = null)
    {
        TypeSyntax?[] names =
        [
            .. (call.NameOf() as GenericNameSyntax)?.TypeArgumentList.Arguments ?? [],
            .. call.ArgumentList.Arguments.Where(each => each.Expression != except)
                .Select(each => (each.Expression as TypeOfExpressionSyntax)?.Type),
        ];
        return names.All(name => name is not null && model.GetSymbolInfo(name).Symbol is INamedTypeSymbol)
            ? [.. names.Select(name => ((INamedTypeSymbol)model.GetSymbolInfo(name!).Symbol!, name!.ToString()))]
            : [];
    }

    internal static void Replace(FileConversion file, InvocationExpressionSyntax call, string text)
    {
        SimpleNameSyntax name = call.NameOf()!;
        file.ConvertedNodes.UnionWith([name, call.ArgumentList]);
        file.Edits.Replace(name.SpanStart, call.Span.End, file.UsingCatga(text));
    }

    private static bool IsCalled(INamedTypeSymbol type) => type.TypeKind == TypeKind.Class
        && (MediatRSymbols.ContractsOf(type).Any()
            || type.OriginalDefinition.AllInterfaces.Any(ProcessorConverter.IsContract));

    private static bool IsOfContainer(IMethodSymbol method) =>
        method.ContainingNamespace?.ToDisplayString()
            .StartsWith("Microsoft.Extensions.DependencyInjection", StringComparison.Ordinal) == true
        && method.Locations.All(location => location.IsInMetadata)
        && (method.ContainingType.Name == "ServiceDescriptor"
            || (method.ReducedFrom ?? method).Parameters.FirstOrDefault()?.Type.Name == "IServiceCollection");

    private static bool TryConvert(FileConversion file, InvocationExpressionSyntax call, IMethodSymbol method)
    {
        if (method is not { Name: "AddTransient" or "AddScoped" or "AddSingleton", ReducedFrom: not null }
            || TypesOf(file.Model, call) is not [var (service, _), var (type, text)]
            || MediatRSymbols.KindOf(service) is HandlerKind.None or HandlerKind.Notification
            || MediatRSymbols.ContractsOf(type).Count() != 1)
        {
            return false;
        }

        string lifetime = method.Name.Substring("Add".Length);
        if (service.IsBehavior())
        {
            string option = lifetime == "Transient" ? "" : $", lifetime: {file.Lifetime(lifetime, call)}";
            NewlyActiveHandlerCheck.CheckBehavior(file, call.NameOf()!, type);
            CheckRepetition(file, call, type);
            Replace(file, call, $"AddPipelineBehavior(typeof({text}){option})");
            return true;
        }

        if (service.IsUnboundGenericType)
            return false;

        IEnumerable<string> names = service.TypeArguments.Select(each => file.Display(each, call));
        if (service.MetadataName == "IRequestHandler`1")
            names = names.Append(file.Unit(call));

        // AddCatga() may already have registered the class. The last registration decides its lifetime.
        string own = lifetime == "Transient" ? "" : $"Add{lifetime}<{text}>().";
        Replace(file, call, $"{own}Add{service.Name.Substring(1)}<{string.Join(", ", names.Append(text))}>()");
        return true;
    }

    private static void CheckRepetition(FileConversion file, InvocationExpressionSyntax call, INamedTypeSymbol behavior)
    {
        SolutionFacts solution = file.Project.Solution;
        if (solution.CanRunTwice(call) || solution
            .CallsBeside(call, "AddTransient", "AddScoped", "AddSingleton", "AddBehavior", "AddOpenBehavior")
            .SelectMany(other => other.TargetMethod.TypeArguments.Concat(other.Arguments
                .Select(argument => argument.Value).OfType<ITypeOfOperation>().Select(type => type.TypeOperand)))
            .Any(type => type.ToDisplayString() == behavior.ToDisplayString()))
        {
            file.Flag(call.NameOf()!, $"{behavior.Name} may be registered more than once, so MediatR may have run "
                + "it twice per request. Catga runs it once.");
        }
    }

    private static void CheckService(FileConversion file, InvocationExpressionSyntax call, IMethodSymbol method)
    {
        ITypeSymbol? service = method.TypeArguments.FirstOrDefault()
            ?? call.ArgumentList.Arguments.Select(argument => file.Model.GetOperation(argument.Expression))
                .OfType<ITypeOfOperation>().FirstOrDefault()?.TypeOperand;
        if (service is not INamedTypeSymbol type)
            return;

        SimpleNameSyntax name = call.NameOf()!;
        if (type.IsMediator() || (type.IsOfMediatR() && method.IsGenericMethod && name is not GenericNameSyntax))
        {
            file.Flag(name, RemainingTypeNameConverter.AdviceForContainer(type));
        }
        else if (IsCalled(type) && method.Name != "AddHostedService"
            && (method.Name != "AddTransient" || TypesOf(file.Model, call).Length != 1))
        {
            file.Flag(name, AdviceForClass(type, method.Name));
        }
    }

    private static string AdviceForClass(INamedTypeSymbol type, string method)
    {
        if (!MediatRSymbols.ContractsOf(type).Any())
        {
            return $"The converted setup registers {type.Name} as transient, but MediatR registered only its "
                + "interface. Remove that call if this instance should process requests, or split the class.";
        }

        return method.StartsWith("TryAdd", StringComparison.Ordinal)
            ? $"AddCatga() also registers {type.Name}, so this call does nothing after it. Call "
                + $"{method.Substring("Try".Length)} instead if this instance should also handle messages, or split "
                + "the class."
            : $"Catga uses this registration of {type.Name} when it handles a message, but MediatR used the "
                + "registration of its interface. Check that this instance should handle messages.";
    }
}
