using Catga.SourceGen.Tests.Diagnostics;
using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Tests.Documentation;

/// <summary>Checks that the migration guide lists the compiler errors in code that was written for MediatR.</summary>
public sealed class MediatRMigrationCompilerErrorTests
{
    private const string Messages = """

        public sealed record CountOrders : IQuery<int>;
        public sealed record CancelOrder : ICommand<bool>;
        """;

    [Theory]
    [InlineData(
        "CS0029, cannot convert `CatgaResult<…>` to the response",
        "static class Caller { static async Task<int> Count(ISender sender) { int count = await sender.SendAsync(new CountOrders()); return count; } }")]
    [InlineData(
        "CS0023, operator `!` cannot be applied to `CatgaResult<bool>`",
        "static class Caller { static async Task Cancel(ISender sender) { if (!await sender.SendAsync(new CancelOrder())) return; } }")]
    [InlineData(
        "CS1961, the type parameter must be invariantly valid",
        "interface ICommandHandler<in T> : IRequestHandler<T, int> where T : ICommand<int>;")]
    public void An_error_of_old_code_is_in_the_table(string row, string code)
    {
        string guide = File.ReadAllText(Path.Combine(DocumentationPages.Root, "docs", "guides", "migration-from-mediatr.md"));

        Diagnostic error = Assert.Single(TestCompilation.ErrorsOf(TestCompilation.Of("Shop", code + Messages)));

        Assert.StartsWith(error.Id, row, StringComparison.Ordinal);
        Assert.Contains($"| {row} |", guide, StringComparison.Ordinal);
    }
}
