using System.Net;
using System.Text.Json;
using Catga.AspNetCore;
using Catga.Jobs;
using Catga.Service.Tests.Shop;
using ErrorOr;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using OneOf;

namespace Catga.Service.Tests.OneCall;

public sealed class BackgroundEndpointResultTypeTests(TestDatabaseFixture databases)
{
    private const string Succeeds = """{"succeeds":true}""";
    private const string Fails = """{"succeeds":false}""";

    private static readonly Price Tea = new("tea", 3);

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public Task An_ErrorOr_is_reported_as_MapPost_returns_it() => CompareAsync<ErrorOr<Price>>(Tea, Error.NotFound());

    [Fact]
    public Task An_ErrorOr_without_a_value_is_reported_as_null() => CompareAsync<ErrorOr<Success>>(Result.Success, Error.NotFound());

    [Fact]
    public Task An_Ardalis_result_is_reported_as_MapPost_returns_it() =>
        CompareAsync<Ardalis.Result.Result<Price>>(Tea, Ardalis.Result.Result<Price>.NotFound());

    [Fact]
    public Task A_FluentResults_result_is_reported_as_MapPost_returns_it() =>
        CompareAsync(FluentResults.Result.Ok(3), FluentResults.Result.Fail<int>("There is no tea."));

    [Fact]
    public Task A_union_is_reported_as_MapPost_returns_it() =>
        CompareAsync<OneOf<Price, OneOf.Types.NotFound>>(Tea, default(OneOf.Types.NotFound));

    [Fact]
    public Task A_functional_result_is_reported_as_MapPost_returns_it() => CompareAsync(
        CSharpFunctionalExtensions.Result.Success(Tea), CSharpFunctionalExtensions.Result.Failure<Price>("There is no tea."));

    [Fact]
    public Task A_client_reads_a_missing_number_as_zero() => AssertWaitingAsync<int, int>("0");

    [Fact]
    public Task A_client_reads_the_status_of_a_command_without_a_response() => AssertWaitingAsync<Unit, Unit>("{}");

    [Fact]
    public Task A_missing_number_of_a_result_type_is_null() => AssertWaitingAsync<ErrorOr<int>, int?>("null");

    [Fact]
    public Task A_missing_value_whose_default_has_no_JSON_is_null() => AssertWaitingAsync<JsonElement, JsonElement?>("null");

    [Fact]
    public async Task A_custom_endpoint_returns_a_status_for_each_reason_why_a_run_has_no_result()
    {
        await using TestService web = await Create(3, 0, "Catga:Jobs:QueueLimits:default=0").StartAsync();
        (Guid pending, Guid canceled) = ((await web.PostAsync("/later", Succeeds)).RunId, (await web.PostAsync("/later", Succeeds)).RunId);
        (await web.Services.Get<IJobScheduler>().CancelAsync(canceled, TestToken)).GetValueOrThrow();

        HttpStatusCode[] statuses = [await GetAsync(pending), await GetAsync(canceled), await GetAsync(Guid.NewGuid())];

        Assert.Equal([HttpStatusCode.Conflict, HttpStatusCode.Gone, HttpStatusCode.NotFound], statuses);

        async Task<HttpStatusCode> GetAsync(Guid id)
        {
            using HttpResponseMessage response = await web.Http.GetAsync(new Uri($"/results/{id}", UriKind.Relative), TestToken);
            return response.StatusCode;
        }
    }

    [Fact]
    public void An_application_can_add_its_own_status_for_a_run_code()
    {
        CatgaHttpOptions options = new();

        Assert.True(options.StatusCodes.TryAdd(RunErrorCodes.Pending, 202));
    }

    [Fact]
    public async Task A_handler_that_keeps_results_and_skips_duplicates_is_reported_at_startup()
    {
        await using TestService web = await BackgroundEndpointTestApplication.Create(
            databases.Create(),
            static services => services.AddRequestHandler<Ask<int>, int, SkippingHandler>(),
            static app => app.MapBackground<Ask<int>>("/later")).StartAsync();

        Assert.Contains("CATGA7610: BackgroundEndpointResultTypeTests.SkippingHandler has both", web.Warnings, StringComparison.Ordinal);
    }

    private async Task AssertWaitingAsync<TResponse, TBody>(string result)
    {
        await using TestService web = await Create<TResponse>(default!, default!, "Catga:Jobs:QueueLimits:default=0").StartAsync();

        JsonElement status = await web.ReadStatusAsync(await web.PostAsync("/later", Succeeds));

        Assert.Equal($$"""{"state":"waiting","progress":null,"result":{{result}},"error":null}""", status.GetRawText());
        Assert.Equal("waiting", status.Deserialize<BackgroundStatus<TBody>>(JsonSerializerOptions.Web)!.State);
        Assert.Contains(typeof(TBody) == typeof(Unit) ? typeof(BackgroundStatus<object>) : typeof(BackgroundStatus<TBody>), web.Services.Get<EndpointDataSource>().Endpoints
            .SelectMany(endpoint => endpoint.Metadata.OfType<IProducesResponseTypeMetadata>()).Select(response => response.Type));
    }

    private async Task CompareAsync<TResponse>(TResponse success, TResponse failure)
    {
        await using TestService web = await Create(success, failure).StartAsync();
        (Reply value, Reply problem) = (await web.PostAsync("/now", Succeeds), await web.PostAsync("/now", Fails));
        (Reply first, Reply second) = (await web.PostAsync("/later", Succeeds), await web.PostAsync("/later", Fails));

        (JsonElement succeeded, JsonElement failed) = (await web.WaitForEndAsync(first), await web.WaitForEndAsync(second));

        Assert.Equal(("succeeded", value.Body is "" ? "null" : value.Body), (succeeded.Text("state"), succeeded.Raw("result")));
        Assert.Equal(("failed", "null"), (failed.Text("state"), failed.Raw("result")));
        Assert.Equal(problem.Json.Text("code"), failed.GetProperty("error").Text("code"));
        Assert.Equal(value.Body, await web.Http.GetStringAsync(new Uri($"/results/{first.RunId}", UriKind.Relative), TestToken));
        Assert.Equal(
            problem.Json.Text("code"),
            (await web.Services.Get<IJobScheduler>().WaitForResultAsync<TResponse>(second.RunId, TestToken)).Error?.Code);
        Assert.Equal(0, web.CountWarnings("CATGA7610"));
    }

    private TestService Create<TResponse>(TResponse success, TResponse failure, params string[] settings) => BackgroundEndpointTestApplication.Create(
        databases.Create(),
        services => services.AddSingleton<Func<bool, TResponse>>(succeeds => succeeds ? success : failure)
            .AddRequestHandler<Ask<TResponse>, TResponse, AskHandler<TResponse>>(),
        static app =>
        {
            app.MapPost<Ask<TResponse>>("/now");
            app.MapBackground<Ask<TResponse>>("/later");
            app.MapGet("/results/{id}", static async (Guid id, IJobScheduler jobs, CancellationToken cancellationToken) =>
                (await jobs.GetResultAsync<TResponse>(id, cancellationToken)).ToHttpResult(typeof(Ask<TResponse>)));
        },
        settings);

    internal sealed record Price(string Item, int Amount);

    [RecognizeResultType]
    internal sealed record Ask<TResponse>(bool Succeeds) : ICommand<TResponse>;

    [Background(KeepsResult = true)]
    internal sealed class AskHandler<TResponse>(Func<bool, TResponse> answer) : IRequestHandler<Ask<TResponse>, TResponse>
    {
        public ValueTask<CatgaResult<TResponse>> HandleAsync(Ask<TResponse> request, CancellationToken cancellationToken) =>
            new(CatgaResult.Success(answer(request.Succeeds)));
    }

    [Background(KeepsResult = true, SkipsDuplicates = true)]
    internal sealed class SkippingHandler : IRequestHandler<Ask<int>, int>
    {
        public ValueTask<CatgaResult<int>> HandleAsync(Ask<int> request, CancellationToken cancellationToken) => new(1);
    }
}
