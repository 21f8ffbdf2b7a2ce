using Catga.Testing.Engines;

namespace Catga.Testing;

/// <summary>A node of a <see cref="TestCluster"/>.</summary>
public sealed class TestNode
{
    internal TestNode(FakeNode node, WebApplication application) => (Node, Application) = (node, application);

    /// <summary>The name of the node, such as <c>node1</c>.</summary>
    public string Name => Node.Name.Value;

    /// <summary>The application's services on this node.</summary>
    public IServiceProvider Services => Application.Services;

    /// <summary>False after the node was killed or stopped.</summary>
    public bool IsRunning => Node.IsRunning;

    internal FakeNode Node { get; }

    internal WebApplication Application { get; }

    /// <summary>Sends a request on this node, in a new scope.</summary>
    /// <typeparam name="TResponse">The response type.</typeparam>
    /// <param name="request">The request.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <returns>The result.</returns>
    public async Task<CatgaResult<TResponse>> SendAsync<TResponse>(
        IRequest<TResponse> request, CancellationToken cancellationToken = default)
    {
        AsyncServiceScope scope = Services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            return await scope.ServiceProvider.GetRequiredService<IMediator>()
                .SendAsync(request, cancellationToken).ConfigureAwait(false);
        }
    }
}
