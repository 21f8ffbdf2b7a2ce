using Catga.Cluster.Tests.Fakes;

namespace Catga.Cluster.Tests.Forwarding;

public sealed class LargeResponseTests
{
    [Fact]
    public async Task A_forwarded_response_of_16_megabytes_arrives_complete()
    {
        const int Letters = 16_000_000;
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();

        CatgaResult<string> catalog = await nodes.Follower.Mediator.SendAsync(new PrintCatalog(Letters));

        Assert.Equal(Letters, catalog.Value.AsSpan().Count('x'));
    }
}

/// <summary>A command with a response of a given size.</summary>
internal sealed record PrintCatalog(int Letters) : ICommand<string>;

[ForwardToLeader]
internal sealed class PrintCatalogHandler : IRequestHandler<PrintCatalog, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(PrintCatalog request, CancellationToken cancellationToken) =>
        new(new string('x', request.Letters));
}
