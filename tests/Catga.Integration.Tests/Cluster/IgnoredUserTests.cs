using System.Text.Json.Serialization;
using Catga.Cluster;
using Catga.Integration.Tests.Applications.Users;
using Catga.Jobs;
using Catga.Service;
using Microsoft.AspNetCore.Mvc.ModelBinding;

namespace Catga.Integration.Tests.Cluster;

/// <summary>A forwarded or enqueued request would arrive without its user, so the application does not start.</summary>
public sealed class IgnoredUserTests : ApplicationTest
{
    [Fact]
    public async Task Startup_fails_if_a_request_would_arrive_without_its_user()
    {
        WebApplication app = CreateNodeBuilder().WithDatabase().BuildWithLogins();

        Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync<Office>(app));

        Assert.Matches(@"CATGA7118: Forwarded.User .*arrives empty.*\[FromUserClaim\]", Shorten(refusal.Message));
        Assert.Matches("CATGA7118: Queued.User .*arrives empty", Shorten(refusal.Message));
    }

    internal sealed record Forwarded([property: JsonIgnore, BindNever] string? User) : ICommand<Guid>;

    internal sealed record Queued([property: JsonIgnore][BindNever] string? User) : ICommand<Guid>;

    [ForwardToLeader]
    internal sealed class ForwardedHandler : Tickets<Forwarded>;

    [Background]
    internal sealed class QueuedHandler : Tickets<Queued>;
}
