namespace Catga.Cluster.Tests.Analyzers;

public sealed class ClusterAttributeMisuseAnalyzerTests
{
    private const string Body = """
        => throw new NotSupportedException();
        """;

    [Theory]
    [InlineData("Action Undo", "Put.Undo is a delegate")]
    [InlineData("Stream Content", "Put.Content is Stream, which cannot be serialized to JSON")]
    [InlineData("CancellationToken Token", "Put.Token is CancellationToken, which cannot be serialized to JSON")]
    [InlineData("Type Kind", "Put.Kind is Type, which cannot be serialized to JSON")]
    [InlineData("int[,] Grid", "Put.Grid is an array of 2 dimensions")]
    [InlineData("IThing Thing", "Put.Thing is an interface, which cannot be deserialized from JSON")]
    [InlineData("List<IThing> Things", "Put.Things is an interface, which cannot be deserialized from JSON")]
    [InlineData("Twin Twin", "Put.Twin can be serialized but not deserialized: Twin has no public constructor, or has several")]
    [InlineData("Other Other", "Put.Other can be serialized but not deserialized: Other has the constructor parameter 'count'")]
    [InlineData("Hidden Day", "Put.Day can be serialized but not deserialized: Hidden keeps its value in private fields")]
    [InlineData("Basket Basket", "Put.Basket is a collection, whose member 'Owner' is not part of the JSON")]
    [InlineData("Open Open", "Put.Open.Undo is a delegate")]
    [InlineData("Shape Shape", "Put.Shape is an abstract class, which cannot be deserialized from JSON")]
    public async Task A_forwarded_command_that_cannot_be_serialized_is_reported(string property, string why)
    {
        string[] said = await ClusterAnalyzerRunner.SayAboutAsync($$"""
            public interface IThing;
            public abstract class Shape;
            public sealed class Twin { public Twin(int size) { } public Twin(string size) { } public int Size { get; } }
            public sealed class Other(int count) { public int Size { get; } = count; }
            public readonly struct Hidden(int day) { private readonly int _day = day; public int Month => _day / 30; }
            public sealed class Basket : List<int> { public string Owner { get; set; } = ""; }
            public struct Open { public Action Undo; }
            public sealed record Put({{property}}) : ICommand<int>;

            [ForwardToLeader]
            internal sealed class PutHandler : IRequestHandler<Put, int>
            {
                public ValueTask<CatgaResult<int>> HandleAsync(Put request, CancellationToken cancellationToken) {{Body}}
            }
            """);

        Assert.StartsWith($"CATGA101: 'Put' is forwarded as JSON, and {why}", Assert.Single(said));
    }

    [Theory]
    [InlineData("string Name, int? Count, DateTimeOffset At, Guid Id, decimal Price, Uri Place, byte[] Picture")]
    [InlineData("IReadOnlyList<Item> Items, Dictionary<string, Item> ByName, DayOfWeek Day, Put? Former")]
    [InlineData("[property: System.Text.Json.Serialization.JsonIgnore] Action Undo")]
    [InlineData("Shape Shape")]
    [InlineData("(int, string) Pair, Amount Amount, Entity Entity")]
    public async Task A_serializable_command_is_not_reported(string properties)
    {
        string[] said = await ClusterAnalyzerRunner.SayAboutAsync($$"""
            public sealed class Item { public int Size { get; init; } public int Twice => 2 * Size; }
            [System.Text.Json.Serialization.JsonDerivedType(typeof(Circle))]
            public abstract class Shape;
            public sealed class Circle : Shape;
            public readonly struct Amount { public Amount(int cents) => Cents = cents; public int Cents { get; } }
            public sealed class Entity
            {
                private readonly List<int> _items = [];
                private Entity() { }
                public Entity(int id) => Id = id;
                public Entity(int id, int item) : this(id) => _items.Add(item);
                public int Id { get; private set; }
                public IReadOnlyList<int> Items => _items;
            }
            public sealed record Put({{properties}}) : ICommand;

            [ForwardToLeader]
            internal sealed class PutHandler : IRequestHandler<Put, Unit>
            {
                public ValueTask<CatgaResult<Unit>> HandleAsync(Put request, CancellationToken cancellationToken) {{Body}}
            }
            """);

        Assert.Empty(said);
    }

    [Fact]
    public async Task A_handler_that_is_not_forwarded_can_use_delegates_and_the_http_context()
    {
        string[] said = await ClusterAnalyzerRunner.SayAboutAsync($$"""
            public sealed record Put(Action Undo) : ICommand;

            [LeaderOnly]
            internal sealed class PutHandler(IHttpContextAccessor accessor) : IRequestHandler<Put, Unit>
            {
                public ValueTask<CatgaResult<Unit>> HandleAsync(Put request, CancellationToken cancellationToken) =>
                    throw new NotSupportedException($"{accessor}");
            }
            """);

        Assert.Empty(said);
    }

    [Fact]
    public async Task A_response_that_cannot_be_serialized_is_reported()
    {
        string[] said = await ClusterAnalyzerRunner.SayAboutAsync($$"""
            public sealed record Get(int Id) : IQuery<Stream>;

            [ForwardToLeader]
            internal sealed class GetHandler : IRequestHandler<Get, Stream>
            {
                public ValueTask<CatgaResult<Stream>> HandleAsync(Get request, CancellationToken cancellationToken) {{Body}}
            }
            """);

        Assert.StartsWith("CATGA101: 'Stream' is forwarded as JSON, and Stream is Stream", Assert.Single(said));
    }

    [Fact]
    public async Task An_attribute_on_the_assembly_applies_to_all_its_handlers()
    {
        string[] said = await ClusterAnalyzerRunner.SayAboutAsync($$"""
            [assembly: ForwardToLeader]

            public sealed record Put(Action Undo) : ICommand;

            internal sealed class PutHandler : IRequestHandler<Put, Unit>
            {
                public ValueTask<CatgaResult<Unit>> HandleAsync(Put request, CancellationToken cancellationToken) {{Body}}
            }
            """);

        Assert.StartsWith("CATGA101", Assert.Single(said));
    }

    [Fact]
    public async Task A_stream_handler_with_a_cluster_attribute_is_reported()
    {
        string[] said = await ClusterAnalyzerRunner.SayAboutAsync($$"""
            public sealed record Count(int To) : IStreamRequest<int>;

            [LeaderOnly]
            internal sealed class CountHandler : IStreamRequestHandler<Count, int>
            {
                public IAsyncEnumerable<int> HandleAsync(Count request, CancellationToken cancellationToken) {{Body}}
            }
            """);

        Assert.StartsWith("CATGA102: 'CountHandler' handles a stream", Assert.Single(said));
    }

    [Fact]
    public async Task An_open_generic_handler_with_a_cluster_attribute_is_reported()
    {
        string[] said = await ClusterAnalyzerRunner.SayAboutAsync($$"""
            public sealed record Put<T>(T Item) : ICommand;

            [ForwardToLeader]
            internal sealed class PutHandler<T> : IRequestHandler<Put<T>, Unit>
            {
                public ValueTask<CatgaResult<Unit>> HandleAsync(Put<T> request, CancellationToken cancellationToken) {{Body}}
            }
            """);

        Assert.StartsWith("CATGA102: 'PutHandler' is an open generic handler", Assert.Single(said));
    }

    [Fact]
    public async Task A_class_with_a_cluster_attribute_that_is_not_a_handler_is_reported()
    {
        string[] said = await ClusterAnalyzerRunner.SayAboutAsync("[LeaderOnly] public sealed class Shop;");

        Assert.StartsWith("CATGA102: 'Shop' handles no request", Assert.Single(said));
    }

    [Fact]
    public async Task A_message_of_the_Mediator_package_can_have_the_attributes_but_a_stream_cannot()
    {
        string[] said = await ClusterAnalyzerRunner.SayAboutAsync("""
            namespace Mediator
            {
                public interface IBaseCommand;
                public interface IStreamMessage;
            }

            namespace Shop
            {
                [LeaderOnly] public sealed record Close : Mediator.IBaseCommand;
                [ForwardToLeader] public sealed record Order(int Id) : Mediator.IBaseCommand;
                [LeaderOnly] public sealed record List : Mediator.IStreamMessage;
            }
            """);

        Assert.StartsWith("CATGA102: 'List' handles no request", Assert.Single(said));
    }

    [Fact]
    public async Task A_forwarded_handler_that_takes_the_http_context_is_reported()
    {
        string[] said = await ClusterAnalyzerRunner.SayAboutAsync($$"""
            public sealed record Put(int Id) : ICommand;

            [ForwardToLeader]
            internal sealed class PutHandler(IHttpContextAccessor accessor) : IRequestHandler<Put, Unit>
            {
                public ValueTask<CatgaResult<Unit>> HandleAsync(Put request, CancellationToken cancellationToken) =>
                    throw new NotSupportedException($"{accessor}");
            }
            """);

        Assert.StartsWith(
            "CATGA103: 'PutHandler' runs on the leader or the owner, where the HTTP context has only the user who sent 'Put'",
            Assert.Single(said));
    }
}
