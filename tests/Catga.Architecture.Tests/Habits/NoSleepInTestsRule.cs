using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Habits;

/// <summary>Checks that no test sleeps. A test must wait for a condition or control the time itself.</summary>
internal static class NoSleepInTestsRule
{
    internal static IEnumerable<RuleViolation> Check(IEnumerable<SourceFile> files) =>
        from file in files
        from call in file.Root.DescendantNodes().OfType<InvocationExpressionSyntax>()
        where Sleeps(call)
        select file.Wrong(call, call.Expression.ToString(), "Wait for a condition, or use a FakeTimeProvider");

    private static bool Sleeps(InvocationExpressionSyntax call) =>
        call.Expression is MemberAccessExpressionSyntax { Name.Identifier.ValueText: var method, Expression: var owner }
        && (LastName(owner), method) switch
        {
            ("Thread", "Sleep") => true,
            ("Task", "Delay") => !LastsUntilCancelled(call) && !IsVirtual(call),
            _ => false,
        };

    // A test's clock can wait in virtual time.
    private static bool IsVirtual(InvocationExpressionSyntax call) =>
        call.ArgumentList.Arguments is [_, { Expression: ThisExpressionSyntax }, ..];

    // An infinite delay is allowed, because fakes use it to wait for a cancellation.
    private static bool LastsUntilCancelled(InvocationExpressionSyntax call) =>
        call.ArgumentList.Arguments is [var time, ..] && LastName(time.Expression) is "Infinite" or "InfiniteTimeSpan";

    private static string LastName(ExpressionSyntax expression) => expression.ToString().Split('.')[^1];
}
