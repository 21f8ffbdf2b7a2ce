namespace Catga.FromMediatR.Conversion;

/// <summary>Converts the delegate to which a mock passes a request without a response.</summary>
/// <remarks>
/// The parameter of Send had the type of the request, but that of SendAsync is an <c>IRequest&lt;Unit&gt;</c>.
/// Moq and FakeItEasy throw an exception if the delegate declares a more specific type.
/// </remarks>
internal static class MockCallbackConverter
{
    internal static void Convert(FileConversion file, InvocationExpressionSyntax call)
    {
        if (call.ArgumentList.Arguments is not [{ Expression: var callback }]
            || file.Model.GetOperation(call) is not IInvocationOperation { Arguments: [.., var argument] }
            || ((argument.Value as IConversionOperation)?.Operand ?? argument.Value).Type is not INamedTypeSymbol
            {
                DelegateInvokeMethod.Parameters: [{ Type: var request }, ..],
            }
            || !(request.Is("IRequest") || request.AllInterfaces.Any(each => each.Is("IRequest"))))
        {
            return;
        }

        if (callback is not ParenthesizedLambdaExpressionSyntax { ParameterList.Parameters: [var first, ..] } lambda
            || file.Model.GetDeclaredSymbol(first) is not { } parameter
            || file.Model.AnalyzeDataFlow(lambda.Body)
                .WrittenInside.Contains(parameter, SymbolEqualityComparer.Default))
        {
            file.Flag(callback, "The mock now passes an IRequest<Unit> to this delegate. Change the type of its first "
                + "parameter, and cast the request.");
            return;
        }

        TypeSyntax?[] types = [(call.NameOf() as GenericNameSyntax)?.TypeArgumentList.Arguments[0], first.Type];
        foreach (TypeSyntax type in types.OfType<TypeSyntax>())
            file.Edits.Replace(type.Span, file.UsingCatga($"IRequest<{file.Unit(type)}>"));

        foreach (IdentifierNameSyntax use in lambda.Body.DescendantNodesAndSelf().OfType<IdentifierNameSyntax>()
            .Where(name => SymbolEqualityComparer.Default.Equals(file.SymbolOf(name), parameter)))
        {
            bool isOperand =
                use.Parent is not (ArgumentSyntax or AssignmentExpressionSyntax or EqualsValueClauseSyntax);
            string cast = $"({file.Display(request, use)})";
            file.Edits.Replace(use.Span, isOperand ? $"({cast}{use})" : $"{cast}{use}");
        }
    }
}
