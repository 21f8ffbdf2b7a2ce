using Catga.Tests.Lifetimes;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Streams;

/// <summary>
/// Each test reads a stream from the root container, which opens a scope, and from an existing scope.
/// </summary>
public sealed class StreamTests : IDisposable
{
    private readonly ServiceProvider _services = TestServiceProviders.Build(services => services.AddScoped<Connection>());
    private readonly CancellationTokenSource _cancelling = new();
    private readonly IServiceScope _scope;

    public StreamTests() => _scope = _services.CreateScope();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task All_items_arrive_in_order(bool fromRoot)
    {
        Assert.Equal([1, 2, 3], await ReadAsync(From(fromRoot).StreamAsync(new CountTo(3))));
        Assert.Equal([1, 2, 3], await ReadAsync(From(fromRoot).StreamAsync((IStreamRequest<int>)new CountTo(3))));
        Assert.Equal(['a', 'b'], await ReadAsync(From(fromRoot).StreamAsync(new Letters("ab"))));
        Assert.Equal(['a', 'b'], await ReadAsync(From(fromRoot).StreamAsync((IStreamRequest<char>)new Letters("ab"))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_derived_request_runs_the_handler_of_its_base(bool fromRoot)
    {
        Assert.Equal(10, (await ReadAsync(From(fromRoot).StreamAsync(new CountToTen()))).Count);
        Assert.Equal(10, (await ReadAsync(From(fromRoot).StreamAsync((CountTo)new CountToTen()))).Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_handler_runs_only_as_far_as_the_caller_reads(bool fromRoot)
    {
        IAsyncEnumerable<int> stream = From(fromRoot).StreamAsync(new CountTo(3));
        Assert.Empty(_services.CallLog());

        await using IAsyncEnumerator<int> reader = stream.GetAsyncEnumerator(TestContext.Current.CancellationToken);
        Assert.Empty(_services.CallLog());
        await reader.MoveNextAsync();

        Assert.Equal(["starts", "1"], _services.CallLog());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_token_of_the_call_stops_the_stream(bool fromRoot)
    {
        await AssertCancelledAfterTwoAsync(From(fromRoot).StreamAsync(new CountTo(9), _cancelling.Token));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_token_of_the_loop_stops_the_stream(bool fromRoot)
    {
        await AssertCancelledAfterTwoAsync(
            new Cancelled<int>(From(fromRoot).StreamAsync(new CountTo(9)), _cancelling.Token));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task With_two_tokens_the_token_of_the_loop_stops_the_stream(bool fromRoot)
    {
        CancellationToken other = TestContext.Current.CancellationToken;

        await AssertCancelledAfterTwoAsync(
            new Cancelled<int>(From(fromRoot).StreamAsync(new CountTo(9), other), _cancelling.Token));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task With_two_tokens_the_token_of_the_call_stops_the_stream(bool fromRoot)
    {
        CancellationToken other = TestContext.Current.CancellationToken;

        await AssertCancelledAfterTwoAsync(
            new Cancelled<int>(From(fromRoot).StreamAsync(new CountTo(9), _cancelling.Token), other));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_exception_reaches_the_reader_after_the_earlier_items(bool fromRoot)
    {
        List<int> read = [];

        InvalidDataException failure = await Assert.ThrowsAsync<InvalidDataException>(async () =>
        {
            await foreach (int number in From(fromRoot).StreamAsync(new CountTo(9, FailAt: 3)))
                read.Add(number);
        });

        Assert.Equal("failed at 3", failure.Message);
        Assert.Equal([1, 2], read);
    }

    [Fact]
    public async Task A_run_time_behavior_applies_only_to_its_stream()
    {
        await using ServiceProvider services = TestServiceProviders.Build(services => services
            .AddStreamPipelineBehavior<CountTo, int, EvenOnly<CountTo>>());

        Assert.Equal([2, 4], await ReadAsync(services.Mediator().StreamAsync(new CountTo(5))));
        Assert.Equal(['a', 'b', 'c'], await ReadAsync(services.Mediator().StreamAsync(new Letters("abc"))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Behaviors_can_change_the_items(bool fromRoot)
    {
        Assert.Equal([2, 4], await ReadAsync(From(fromRoot).StreamAsync(new CountEvenTo(5))));
        Assert.Equal(["stream opens", "stream closes"], _services.CallLog());
    }

    [Fact]
    public async Task With_the_root_mediator_the_scope_of_a_reader_is_disposed_after_the_last_item()
    {
        IAsyncEnumerable<Connection> stream = _services.Mediator().StreamAsync(new ReadConnection(2));

        List<Connection> first = await ReadAsync(stream);
        List<Connection> second = await ReadAsync(stream);

        Assert.Same(first[0], first[1]);
        Assert.NotSame(first[0], second[0]);
        Assert.Equal(["disposed", "disposed"], _services.CallLog());
    }

    [Fact]
    public async Task With_the_root_mediator_the_scope_is_disposed_when_the_reader_stops_early()
    {
        await foreach (Connection connection in _services.Mediator().StreamAsync(new ReadConnection(9)))
        {
            Assert.True(connection.IsOpen);
            break;
        }

        Assert.Equal(["disposed"], _services.CallLog());
    }

    [Fact]
    public async Task With_the_mediator_of_a_scope_the_stream_uses_this_scope()
    {
        List<Connection> read = await ReadAsync(_scope.ServiceProvider.Mediator().StreamAsync(new ReadConnection(2)));

        Assert.All(read, used => Assert.Same(_scope.ServiceProvider.GetRequiredService<Connection>(), used));
        Assert.Empty(_services.CallLog());
    }

    [Fact]
    public async Task A_stream_handler_can_be_replaced_and_keeps_its_behaviors()
    {
        await using ServiceProvider services = TestServiceProviders.Build(
            services => services.AddSingleton<IStreamRequestHandler<CountEvenTo, int>>(new Hundreds()));

        Assert.Equal([100, 200], await ReadAsync(services.Mediator().StreamAsync(new CountEvenTo(2))));
        Assert.Equal(["stream opens", "stream closes"], services.CallLog());
    }

    public void Dispose()
    {
        // The service of the handler can only be disposed asynchronously.
        _services.DisposeAsync().AsTask().GetAwaiter().GetResult();
        _cancelling.Dispose();
    }

    private IMediator From(bool root) => root ? _services.Mediator() : _scope.ServiceProvider.Mediator();

    private async Task AssertCancelledAfterTwoAsync(IAsyncEnumerable<int> stream)
    {
        List<int> read = [];

        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            await foreach (int number in stream)
            {
                read.Add(number);
                if (number == 2)
                    await _cancelling.CancelAsync();
            }
        });

        Assert.Equal([1, 2], read);
        Assert.DoesNotContain("3", _services.CallLog());
    }

    private static async Task<List<T>> ReadAsync<T>(IAsyncEnumerable<T> stream) =>
        await stream.ToListAsync(TestContext.Current.CancellationToken);

    /// <summary>Passes a token to each reader, like <c>WithCancellation</c>, and returns a stream.</summary>
    private sealed class Cancelled<T>(IAsyncEnumerable<T> stream, CancellationToken token) : IAsyncEnumerable<T>
    {
        public IAsyncEnumerator<T> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
            stream.GetAsyncEnumerator(token);
    }

    [NotRegistered]
    private sealed class Hundreds : IStreamRequestHandler<CountEvenTo, int>
    {
        public IAsyncEnumerable<int> HandleAsync(CountEvenTo request, CancellationToken cancellationToken) =>
            AsyncEnumerable.Range(1, request.Last).Select(number => number * 100);
    }
}
