using Catga.SourceGen.Diagnostics;

namespace Catga.SourceGen.Tests.Diagnostics;

public sealed class IgnoredThirdPartyResultTests
{
    [Fact]
    public Task The_message_mentions_the_call_that_throws() => ExpectAsync(
        """
        [|(await sender.SendAsync(new Pay())).GetValueOrThrow()|];
        await [|sender.SendAsync(new Pay()).GetValueOrThrowAsync()|];
        """,
        "GetValueOrThrow does not throw if the ErrorOr<int> is a failure, and the code ignores that response. Call "
            + "GetSuccessOrThrow instead, or check the response.",
        "GetValueOrThrowAsync does not throw if the ErrorOr<int> is a failure, and the code ignores that response. Call "
            + "GetSuccessOrThrowAsync instead, or check the response.");

    [Theory]
    [InlineData("_ = [|(await sender.SendAsync(new Pay())).GetValueOrThrow()|];")]
    [InlineData("var unused = await [|sender.SendAsync(new Pay()).GetValueOrThrowAsync()|].ConfigureAwait(false);")]
    [InlineData("var result = await sender.SendAsync(new Pay()); [|result.GetValueOrThrow()|];")]
    [InlineData("Task Run() => [|sender.SendAsync(new Pay()).GetValueOrThrowAsync()|];")]
    [InlineData("[|Get<OneOf.OneOf<int, OneOf.Types.Error<string>>>().GetValueOrThrow()|];")]
    [InlineData("[|Get<Placed>().GetValueOrThrow()|];")]
    [InlineData("[|Get<IResultType>().GetValueOrThrow()|];")]
    [InlineData("void Check<T>(CatgaResult<T> result) where T : ErrorOr.IErrorOr => [|result.GetValueOrThrow()|];")]
    public Task An_ignored_response_that_can_be_a_failure_is_reported(string code) => ExpectAsync(code);

    [Theory]
    [InlineData("var paid = (await sender.SendAsync(new Pay())).GetValueOrThrow(); GC.KeepAlive(paid);")]
    [InlineData("if ((await sender.SendAsync(new Pay()).GetValueOrThrowAsync()).IsError) return;")]
    [InlineData("var result = await sender.SendAsync(new Pay()); result.GetValueOrThrow(); GC.KeepAlive(result.Value);")]
    [InlineData("Task<ErrorOr.ErrorOr<int>> Run() => sender.SendAsync(new Pay()).GetValueOrThrowAsync();")]
    [InlineData("await sender.SendAsync(new Pay()).GetSuccessOrThrowAsync();")]
    public Task A_response_that_is_used_is_not_reported(string code) => ExpectAsync(code);

    [Theory]
    [InlineData("Get<int>().GetValueOrThrow();")]
    [InlineData("Get<int[]>().GetValueOrThrow();")]
    [InlineData("Get<OneOf.OneOf<int, string>>().GetValueOrThrow();")]
    [InlineData("await sender.SendAsync(new LogIn()).GetValueOrThrowAsync();")]
    [InlineData("var result = await sender.SendAsync(new LogIn()); result.GetValueOrThrow();")]
    public Task A_response_that_is_always_a_success_is_not_reported(string code) => ExpectAsync(code);

    [Fact]
    public Task A_project_that_has_opted_out_is_not_reported() =>
        AnalyzerVerifier<UncheckedResultTypeAnalyzer>.ExpectAsync($"""
            [assembly: RecognizeResultType(false)]
            {Around("await sender.SendAsync(new Pay()).GetValueOrThrowAsync(); Get<IResultType>().GetValueOrThrow();")}
            """);

    private static Task ExpectAsync(string code, params string[] messages) =>
        AnalyzerVerifier<UncheckedResultTypeAnalyzer>.ExpectAsync(Around(code), messages);

    private static string Around(string code) => $$"""
        namespace ErrorOr
        {
            public interface IErrorOr;
            public record struct ErrorOr<T>(bool IsError) : IErrorOr;
        }

        namespace OneOf { public struct OneOf<T0, T1>; }
        namespace OneOf.Types { public struct Error<T>; }

        public union Placed(int, CatgaError);

        public record Pay : ICommand<ErrorOr.ErrorOr<int>>;

        [RecognizeResultType(false)]
        public record LogIn : ICommand<ErrorOr.ErrorOr<int>>;

        public static class Checkout
        {
            public static CatgaResult<T> Get<T>() => default;

            public static async Task RunAsync(ISender sender)
            {
                {{code}}
            }
        }
        """;
}
