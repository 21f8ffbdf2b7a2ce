namespace Catga.Cluster.Tests.Analyzers;

public sealed class ForwardedResultTypeAnalyzerTests
{
    [Theory]
    [InlineData(" : IResultType", 0)]
    [InlineData("", 1)]
    public async Task A_response_with_a_hidden_constructor_can_be_forwarded_if_it_is_a_result_type(string bases, int warnings)
    {
        string[] said = await ClusterAnalyzerRunner.SayAboutAsync($$"""
            public sealed class Outcome{{bases}}
            {
                internal Outcome(string? problem) => Problem = problem;
                public string? Problem { get; }
                public CatgaError? ToError() => Problem is null ? null : CatgaError.Conflict(Problem);
            }

            public sealed record Put : ICommand<Outcome>;

            [ForwardToLeader]
            internal sealed class PutHandler : IRequestHandler<Put, Outcome>
            {
                public ValueTask<CatgaResult<Outcome>> HandleAsync(Put request, CancellationToken cancellationToken) =>
                    new(new Outcome(problem: null));
            }
            """);

        Assert.Equal(warnings, said.Length);
    }
}
