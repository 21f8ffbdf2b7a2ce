namespace Catga.Cluster.Tests.Analyzers;

/// <summary>Checks forwarded commands with values that exist only in the HTTP request of one node.</summary>
public sealed class ForwardedHttpValueAnalyzerTests
{
    [Theory]
    [InlineData("IFormFile")]
    [InlineData("IFormFile?")]
    [InlineData("IReadOnlyList<IFormFile>")]
    [InlineData("IFormFileCollection")]
    [InlineData("IFormCollection")]
    [InlineData("Stream?")]
    [InlineData("HttpContext")]
    [InlineData("HttpRequest")]
    [InlineData("System.Security.Claims.ClaimsPrincipal")]
    [InlineData("System.IO.Pipelines.PipeReader")]
    public async Task A_forwarded_command_with_a_value_from_the_http_request_is_reported(string type)
    {
        string[] said = await ClusterAnalyzerRunner.SayAboutAsync($$"""
            public sealed record Put({{type}} Content) : ICommand<int>;

            [ForwardToLeader]
            internal sealed class PutHandler : IRequestHandler<Put, int>
            {
                public ValueTask<CatgaResult<int>> HandleAsync(Put request, CancellationToken cancellationToken) =>
                    new(1);
            }
            """);

        Assert.StartsWith(
            "CATGA101: 'Put' is forwarded as JSON, and Put.Content is ", Assert.Single(said), StringComparison.Ordinal);
    }
}
