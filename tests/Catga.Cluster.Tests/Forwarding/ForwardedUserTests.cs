using System.Security.Claims;
using Catga.Cluster.Tests.Fakes;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Features.Authentication;
using Microsoft.Extensions.DependencyInjection;
using NSubstitute;

namespace Catga.Cluster.Tests.Forwarding;

/// <summary>The user who caused a command is known to its handler on the leader.</summary>
public sealed class ForwardedUserTests
{
    [Fact]
    public async Task Only_the_name_the_id_the_roles_and_the_listed_claims_are_forwarded()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(
            builder => builder.Configuration["Cluster:Forwarding:UserClaims:0"] = "tenant");

        CatgaResult<string> result = await SendAsync(nodes.Follower, Ann());

        Assert.Equal("cookies: name=ann, role=buyer, role=seller, sub=7, tenant=shop; buyer: True", result.Value);
    }

    [Fact]
    public async Task The_user_id_from_ASP_NET_Core_Identity_is_forwarded()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        ClaimsIdentity ann = new([new(ClaimTypes.NameIdentifier, "7"), new(ClaimTypes.Name, "ann")], "cookies");

        CatgaResult<string> result = await SendAsync(nodes.Follower, new ClaimsPrincipal(ann));

        Assert.Equal($"cookies: {ClaimTypes.NameIdentifier}=7, {ClaimTypes.Name}=ann; buyer: False", result.Value);
    }

    [Fact]
    public async Task Two_users_at_the_same_moment_are_not_mixed_up()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        string[] names = [.. Enumerable.Range(0, 100).Select(number => $"ann{number}")];

        CatgaResult<string>[] results =
            await Task.WhenAll(names.Select(name => SendAsync(nodes.Follower, Ann(name)))).InTimeAsync();

        Assert.All(names.Zip(results), each => Assert.Contains($"name={each.First},", each.Second.Value));
    }

    [Fact]
    public async Task The_user_is_not_read_through_the_cache_of_the_context_because_several_commands_may_do_so_at_once()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        HttpContext context = Substitute.For<HttpContext>();
        context.User.Returns(_ => throw new InvalidOperationException("Another thread has just filled the cache."));
        context.Features.Returns(new FeatureCollection());
        context.Features.Set<IHttpAuthenticationFeature>(new HttpAuthenticationFeature { User = Ann() });
        nodes.Follower.Services.GetRequiredService<IHttpContextAccessor>().HttpContext = context;

        CatgaResult<string> result = await nodes.Follower.Mediator.SendAsync(new WhoAmI()).InTimeAsync();

        Assert.Contains("name=ann", result.Value);
    }

    [Fact]
    public async Task Without_an_authenticated_user_the_leader_sees_an_anonymous_one()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();

        Assert.Equal("nobody", (await SendAsync(nodes.Follower, new ClaimsPrincipal(new ClaimsIdentity()))).Value);
        Assert.Equal("nobody", (await nodes.Follower.Mediator.SendAsync(new WhoAmI())).Value);
    }

    [Fact]
    public async Task An_application_can_turn_off_forwarding_of_the_user()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(
            builder => builder.Configuration["Cluster:Forwarding:SendsUser"] = "false");

        Assert.Equal("nobody", (await SendAsync(nodes.Follower, Ann())).Value);
    }

    [Fact]
    public async Task A_user_with_hundreds_of_roles_is_the_same_on_every_node()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        ClaimsIdentity ann = new("cookies");
        ann.AddClaims(Enumerable.Range(0, 500).Select(number => new Claim(ClaimTypes.Role, $"buyer of shop {number}")));

        CatgaResult<string> result = await SendAsync(nodes.Follower, new ClaimsPrincipal(ann));

        Assert.Contains("=buyer of shop 499", result.Value, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_with_too_many_roles_is_refused_and_nothing_is_sent()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();

        CatgaResult<string> result = await SendAsync(nodes.Follower, Ann(new string('a', 300_000)));

        Assert.Equal("catga.invalid", result.Error?.Code);
        Assert.Contains("Cluster:Forwarding:UserClaims", result.Error!.Message);
    }

    private static ClaimsPrincipal Ann(string name = "ann") => new(new ClaimsIdentity(
        [
            new("name", name), new("role", "buyer"), new("role", "seller"), new("sub", "7"), new("tenant", "shop"),
            new("address", "secret"),
        ],
        "cookies", "name", "role"));

    private static async Task<CatgaResult<string>> SendAsync(HttpNodeWithFakeRaft node, ClaimsPrincipal user)
    {
        IHttpContextAccessor http = node.Services.GetRequiredService<IHttpContextAccessor>();
        DefaultHttpContext context = new() { User = user };
        http.HttpContext = context;
        CatgaResult<string> result = await node.Mediator.SendAsync(new WhoAmI()).InTimeAsync();
        Assert.Same(context, http.HttpContext);
        return result;
    }
}

internal sealed record WhoAmI : ICommand<string>;

[ForwardToLeader]
internal sealed class WhoAmIHandler(IHttpContextAccessor http) : IRequestHandler<WhoAmI, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(WhoAmI request, CancellationToken cancellationToken)
    {
        ClaimsPrincipal user = http.HttpContext!.User;
        Assert.NotNull(http.HttpContext.RequestServices.GetRequiredService<IMediator>());
        return new(user.Identity is { IsAuthenticated: true } identity
            ? $"{identity.AuthenticationType}: {string.Join(", ", user.Claims.Select(claim => $"{claim.Type}={claim.Value}"))}; "
                + $"buyer: {user.IsInRole("buyer")}"
            : "nobody");
    }
}
