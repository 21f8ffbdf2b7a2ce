namespace Catga.FromMediatR.Converting;

/// <summary>Converts the registrations of behaviors and handlers with the methods of the container.</summary>
internal static class Registrations
{
    private static readonly string[] Verbs = ["Add", "TryAdd", "Register", "Decorate", "TryDecorate", "As"];

    internal static void Convert(FileMove move, InvocationExpressionSyntax call, IMethodSymbol method)
    {
        NewlyActive.CheckCall(move, call, method);
        if (method.Is("AddMediatR"))
        {
            new MediatRSetup(move, call, method).Convert();
            return;
        }

        if (!Verbs.Any(verb => method.Name.StartsWith(verb, StringComparison.Ordinal))
            || TypesOf(move, call) is not [var service, ..] named || !service.Type.IsOfMediatR()
            || MediatRSymbols.KindOf(service.Type) == HandlerKind.None)
        {
            return;
        }

        string lifetime = method.Name.Replace("TryAdd", "").Replace("Add", "");
        bool isPlain = lifetime is "Transient" or "Scoped" or "Singleton" && named.Length == 2
            && call.Expression is MemberAccessExpressionSyntax
            && call.ArgumentList.Arguments.All(argument => argument.Expression is TypeOfExpressionSyntax);
        if (isPlain && service.Type.Name.EndsWith("Behavior", StringComparison.Ordinal))
        {
            string option = lifetime == "Transient" ? "" : $", lifetime: {move.Lifetime(lifetime, call)}";
            NewlyActive.CheckBehavior(move, call, named[1].Type);
            Replace(move, call, $"AddPipelineBehavior(typeof({named[1].Text}){option})");
        }
        else if (isPlain && service.Type is { IsUnboundGenericType: false, TypeArguments: var types })
        {
            IEnumerable<string> names = types.Select(type => move.Display(type, call));
            if (service.Type.MetadataName == "IRequestHandler`1")
                names = names.Append(move.Unit(call));
            string arguments = string.Join(", ", names.Append(named[1].Text));

            // AddCatga() may have registered the class before. The last registration decides its lifetime.
            string own = lifetime == "Transient" ? "" : $"Add{lifetime}<{named[1].Text}>().";

            // A file that has only called TryAdd can lack the namespace of these methods.
            _ = move.Named("Microsoft.Extensions.DependencyInjection", "IServiceCollection", call);
            Replace(move, call, $"{own}Add{service.Type.Name.Substring(1)}<{arguments}>()");
        }
        else
        {
            move.Leave(call.NameOf() ?? (SyntaxNode)call, "Catga does not look for this in the container. Use "
                + "AddPipelineBehavior for a behavior or a decorator, and AddRequestHandler for a handler.");
        }
    }

    /// <summary>The types that a call names, as type arguments or with <c>typeof</c>.</summary>
    internal static (INamedTypeSymbol Type, string Text)[] TypesOf(FileMove move, InvocationExpressionSyntax call) =>
    [
        .. from type in ((call.NameOf() as GenericNameSyntax)?.TypeArgumentList.Arguments ?? []).Concat(
               call.ArgumentList.Arguments.Select(each => each.Expression).OfType<TypeOfExpressionSyntax>()
                   .Select(each => each.Type))
           let symbol = move.SymbolOf(type) as INamedTypeSymbol
           where symbol is not null
           select (symbol, type.ToString()),
    ];

    internal static void Replace(FileMove move, InvocationExpressionSyntax call, string text)
    {
        SimpleNameSyntax name = call.NameOf()!;
        move.Done.UnionWith([name, call.ArgumentList]);
        move.Edits.Replace(name.SpanStart, call.Span.End, move.OfCatga(text));
    }
}
