using System.ComponentModel.DataAnnotations;
using System.Net;
using Catga.AspNetCore;
using Catga.FluentValidation;
using Catga.Service.Tests.Shop;
using FluentValidation;

namespace Catga.Service.Tests.OneCall;

public sealed class StreamValidationTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("?take=5000&skip=0", "take")]
    [InlineData("?take=2&skip=-1", "skip")]
    public async Task An_invalid_stream_gets_400_and_a_valid_one_its_items(string query, string field)
    {
        await using TestService web = await Create(services => AddFluent(services)).StartAsync();

        using HttpResponseMessage response = await web.Http.GetAsync($"/export{query}", TestToken);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Equal("application/problem+json", response.Content.Headers.ContentType?.MediaType);
        Assert.Empty(response.Content.Headers.ContentEncoding);
        Assert.Contains($"\"{field}\"", await response.Content.ReadAsStringAsync(TestToken), StringComparison.OrdinalIgnoreCase);
        Assert.Equal("data: 1\n\ndata: 2\n\n", await web.Http.GetStringAsync("/export?take=2&skip=0", TestToken));
        Assert.Empty(web.Warnings);
    }

    [Fact]
    public async Task Annotations_and_validators_apply_by_default()
    {
        await using TestService web = await Create(static _ => { }).StartAsync();

        using HttpResponseMessage annotated = await web.Http.GetAsync("/export?take=5000&skip=0", TestToken);
        using HttpResponseMessage validated = await web.Http.GetAsync("/export?take=1&skip=-1", TestToken);

        Assert.Equal((HttpStatusCode.BadRequest, HttpStatusCode.BadRequest), (annotated.StatusCode, validated.StatusCode));
        Assert.Equal("data: 1\n\n", await web.Http.GetStringAsync("/export?take=1&skip=0", TestToken));
    }

    private static IServiceCollection AddFluent(IServiceCollection services) =>
        services.AddStreamPipelineBehavior<Export, int, FluentValidatedStreamBehavior<Export, int>>(BehaviorOrder.Validation);

    private TestService Create(Action<IServiceCollection> register) => new()
    {
        Register = services => register(services
            .AddShop().AddStreamRequestHandler<Export, int, ExportHandler>().AddScoped<IValidator<Export>, ExportValidator>()
            .AddDbContext<ShopContext>(databases.Create()).WithDatabase<ShopContext>()),
        Map = static app => app.MapGet<Export>("/export"),
    };

    internal sealed record Export([Range(1, 100)] int Take, int Skip) : IStreamRequest<int>;

    private sealed class ExportValidator : AbstractValidator<Export>
    {
        public ExportValidator() => RuleFor(export => export.Skip).GreaterThanOrEqualTo(0);
    }

    private sealed class ExportHandler : IStreamRequestHandler<Export, int>
    {
        public IAsyncEnumerable<int> HandleAsync(Export request, CancellationToken cancellationToken) =>
            AsyncEnumerable.Range(1, request.Take);
    }
}
