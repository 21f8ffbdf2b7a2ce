using System.Text.Json.Serialization;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Tests.Fakes;
using Catga.Cluster.Tests.Mediator;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Values;

/// <summary>The warnings that the leader logs for commands that are sent locally.</summary>
public sealed class LocalCommandValueLossWarningTests
{
    [Theory]
    [InlineData(MediatorLibrary.Catga)]
    [InlineData(MediatorLibrary.Mediator)]
    public async Task A_sequence_is_not_enumerated_and_a_getter_is_not_called(MediatorLibrary library)
    {
        int calls = 0;

        string[] warnings = await SendAsync(library, new Lazily(Enumerable.Range(0, 3).Select(_ => calls++)));

        Assert.Equal(0, calls);
        Assert.Empty(warnings);
    }

    [Theory]
    [InlineData(MediatorLibrary.Catga)]
    [InlineData(MediatorLibrary.Mediator)]
    public async Task The_leader_rejects_a_command_of_many_small_items_that_is_too_large_to_forward(MediatorLibrary library)
    {
        await using HttpNodeWithFakeRaft node = await StartAsync<Holding<List<Part>>>(library);

        CatgaResult<Unit> result = await node.Services.SendAsync(
            library, new Holding<List<Part>>([.. Enumerable.Range(0, 100_000).Select(each => new Part { Name = "a small part" })]));

        Assert.Equal(ClusterErrorCodes.TooLarge, result.Error?.Code);
    }

    [Theory]
    [InlineData(MediatorLibrary.Catga)]
    [InlineData(MediatorLibrary.Mediator)]
    public async Task Values_that_would_survive_forwarding_cause_no_warning(MediatorLibrary library) => Assert.Empty(await SendAsync(library, new Part
    {
        Name = new('x', 900_000), Note = "not sent on purpose", Inner = new(),
    }));

    [Theory]
    [InlineData(MediatorLibrary.Catga)]
    [InlineData(MediatorLibrary.Mediator)]
    public async Task A_hidden_member_of_an_inner_object_is_refused(MediatorLibrary library) => Assert.Contains(
        "Part.Secret is not part of the JSON",
        (await Assert.ThrowsAsync<InvalidOperationException>(
            () => SendAsync(library, new[] { new Part { Inner = new() { Secret = 1 } } }))).Message);

    [Theory]
    [InlineData(MediatorLibrary.Catga)]
    [InlineData(MediatorLibrary.Mediator)]
    public async Task A_cycle_is_reported(MediatorLibrary library)
    {
        Part part = new();
        part.Inner = new() { Inner = part };

        Assert.Contains("Part.Inner refers to an object that contains it", Assert.Single(await SendAsync(library, part)));
    }

    [Theory]
    [InlineData(MediatorLibrary.Catga)]
    [InlineData(MediatorLibrary.Mediator)]
    public async Task A_value_of_a_derived_class_is_reported(MediatorLibrary library) =>
        Assert.Contains("[JsonDerivedType]", Assert.Single(await SendAsync<Shape>(library, new Circle(2))));

    [Theory]
    [InlineData(MediatorLibrary.Catga)]
    [InlineData(MediatorLibrary.Mediator)]
    public async Task The_leader_rejects_a_value_that_would_arrive_as_a_JsonElement(MediatorLibrary library)
    {
        await using HttpNodeWithFakeRaft node = await StartAsync<Holding<object>>(library);

        CatgaResult<Unit> result = await node.Services.SendAsync(library, new Holding<object>(7));

        Assert.Equal(CatgaErrorCodes.Invalid, result.Error?.Code);
        Assert.Contains("declared as object", result.Error!.Message);
    }

    [Fact]
    public async Task Without_AddCatga_the_error_names_the_call()
    {
        await using ServiceProvider services =
            new ServiceCollection().AddForwardToLeaderBehavior<Greet, string>().BuildServiceProvider();

        Exception failure = Assert.Throws<InvalidOperationException>(services.GetRequiredService<IMediator>);

        Assert.Contains("Call AddCatga()", failure.Message);
    }

    private static async Task<string[]> SendAsync<T>(MediatorLibrary library, T value)
    {
        await using HttpNodeWithFakeRaft node = await StartAsync<Holding<T>>(library);
        Assert.True((await node.Services.SendAsync(library, new Holding<T>(value))).IsSuccess);
        return [.. node.Log.Lines.Where(line => line.Contains("behaves differently"))];
    }

    private static async Task<HttpNodeWithFakeRaft> StartAsync<T>(MediatorLibrary library)
        where T : IMessageOfBoth<Unit>
    {
        HttpNodeWithFakeRaft node = await HttpNodeWithFakeRaft.StartAsync(
            FreePortFinder.Endpoints(1)[0],
            builder =>
            {
                builder.Configuration["Cluster:Forwarding:MaxRequestBytes"] = "1000000";
                builder.Services.AddForwarded<T, Unit, Accepting<T>>(library);
            });
        node.Host.Leads(term: 1);
        return node;
    }

    [ForwardToLeader]
    internal sealed record Holding<T>(T Value) : IMessageOfBoth<Unit>;

    internal sealed record Lazily(IEnumerable<int> Numbers)
    {
        public int Sum => Numbers.Sum();
    }

    internal sealed class Part
    {
        public string? Name { get; init; }

        public Part? Inner { get; set; }

        internal int Secret { get; init; }

        [JsonIgnore]
        internal string? Note { get; init; }
    }

    internal record Shape;

    internal sealed record Circle(int Radius) : Shape;

    [NotRegistered]
    internal sealed class Accepting<T> : IRequestHandler<T, Unit>
        where T : IRequest<Unit>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(T request, CancellationToken cancellationToken) =>
            new(CatgaResult.Success());
    }
}
