using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.ModelBinding;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks that no member stays unbound unless the application opts out or gets a warning.</summary>
public sealed class UnboundMemberTests
{
    [Theory]
    [InlineData("near=Rome")]
    [InlineData("Near.Street=Main")]
    [InlineData("near[street]=Main")]
    public async Task An_optional_object_in_a_query_logs_a_warning_and_is_rejected_if_it_is_sent(string query)
    {
        using Warnings log = new();
        await using KestrelTestApplication server =
            await KestrelTestApplication.StartAsync(MapQuery<Search>, services => services.AddSingleton<ILoggerFactory>(log));

        Answer without = await server.SendAsync("GET", "/?nearest=1");
        Answer with = await server.SendAsync("GET", $"/?{query}");

        Assert.Equal("1", without.Text);
        Assert.Equal("near", Assert.Single(with.Refused));
        Assert.Contains("Near of Search", Assert.Single(log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_optional_object_beside_a_file_is_refused_if_it_is_sent()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(app => app.MapPost<Upload>("/").DisableAntiforgery());
        using StringContent file = new("tea");
        using StringContent street = new("Main Street");
        using MultipartFormDataContent form = new() { { file, "file", "tea.txt" }, { street, "place.street" } };

        Answer answer = await server.SendAsync("POST", "/", form);

        Assert.Equal("place", Assert.Single(answer.Refused));
    }

    [Fact]
    public Task A_second_member_for_the_whole_body_stops_the_mapping() =>
        AssertStopsAsync(app => app.MapPost<TwoBodies>("/"), "Second");

    [Fact]
    public Task A_required_member_that_json_cannot_create_stops_the_mapping() =>
        AssertStopsAsync(app => app.MapPost<Compare>("/"), "Value");

    [Fact]
    public async Task The_application_can_exclude_a_member_from_binding_or_set_it_itself()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(app =>
        {
            app.MapGet<OwnSearch>("/");
            app.MapPost<Upload>("/", (upload, _) => upload with { Place = new("Main Street") });
        });

        Assert.Equal("1", (await server.SendAsync("GET", "/")).Text);
    }

    [Fact]
    public async Task A_list_without_a_setter_logs_a_warning()
    {
        using Warnings log = new();

        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(
            app => app.MapPost<Tag>("/"), services => services.AddSingleton<ILoggerFactory>(log));

        Assert.Contains("Tags of Tag", Assert.Single(log.Lines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("PUT")]
    [InlineData("GET")]
    public async Task A_query_cannot_set_a_BindNever_member_and_a_member_with_only_JsonIgnore_logs_a_warning(string method)
    {
        using Warnings log = new();
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(
            app => _ = method is "PUT" ? app.MapPut<EditUser>("/{id}") : app.MapGet<EditUser>("/{id}"),
            services => services.AddSingleton<ILoggerFactory>(log));

        Answer answer = await server.SendAsync(method, "/5?level=100&page=20", method is "PUT" ? "{}" : null);

        Assert.Equal("25", answer.Text);
        Assert.Contains("Page of EditUser has [JsonIgnore]", Assert.Single(log.Lines.Distinct()), StringComparison.Ordinal);
    }

    private static async Task AssertStopsAsync(Action<IEndpointRouteBuilder> map, string member)
    {
        InvalidOperationException refused =
            await Assert.ThrowsAsync<InvalidOperationException>(() => KestrelTestApplication.StartAsync(map));

        Assert.StartsWith($"CATGA1901: The member {member} of ", refused.Message, StringComparison.Ordinal);
    }

    // A generic method, because the analyzer would report the mistake.
    private static void MapQuery<TQuery>(IEndpointRouteBuilder app)
        where TQuery : notnull => app.MapGet<TQuery>("/");

    public sealed record Search : IQuery<int>
    {
        public Address? Near { get; init; }
    }

    public sealed record OwnSearch : IQuery<int>
    {
        [JsonIgnore]
        public Address? Near { get; init; }
    }

    public sealed record Upload(IFormFile File) : ICommand<int>
    {
        public Address? Place { get; init; }
    }

    public sealed record TwoBodies([FromBody] Address First, [FromBody] Address? Second) : ICommand<int>;

    public sealed class EditUser : ICommand<int>
    {
        [JsonIgnore]
        public int Id { get; set; }

        [JsonIgnore]
        public int Page { get; set; }

        [JsonIgnore]
        [BindNever]
        public int Level { get; set; }
    }

    internal sealed class EditUserHandler : IRequestHandler<EditUser, int>
    {
        public ValueTask<CatgaResult<int>> HandleAsync(EditUser request, CancellationToken cancellationToken) =>
            new(request.Id + request.Page + request.Level);
    }

    public sealed record Compare(IComparable Value) : ICommand<int>;

    public sealed record Tag(IReadOnlyList<string> Names) : ICommand<int>
    {
        public IList<string> Tags { get; } = [];

        public IList<string> Both => [.. Names, .. Tags];
    }

    internal sealed class UnboundHandler :
        IRequestHandler<Search, int>, IRequestHandler<OwnSearch, int>, IRequestHandler<Upload, int>,
        IRequestHandler<TwoBodies, int>, IRequestHandler<Compare, int>, IRequestHandler<Tag, int>
    {
        public ValueTask<CatgaResult<int>> HandleAsync(Search request, CancellationToken cancellationToken) => new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(OwnSearch request, CancellationToken cancellationToken) =>
            new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(Upload request, CancellationToken cancellationToken) => new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(TwoBodies request, CancellationToken cancellationToken) =>
            new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(Compare request, CancellationToken cancellationToken) => new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(Tag request, CancellationToken cancellationToken) => new(1);
    }

    private sealed class Warnings : ILoggerFactory, ILogger
    {
        internal ConcurrentQueue<string> Lines { get; } = new();

        public ILogger CreateLogger(string categoryName) =>
            categoryName.StartsWith("Catga.AspNetCore", StringComparison.Ordinal)
                ? this
                : Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => Lines.Enqueue(formatter(state, exception));

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void AddProvider(ILoggerProvider provider)
        {
        }

        public void Dispose()
        {
        }
    }
}
