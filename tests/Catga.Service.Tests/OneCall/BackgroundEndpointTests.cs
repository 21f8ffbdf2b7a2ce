using System.Net;
using System.Security.Claims;
using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Catga.Service.Tests.Shop;
using Catga.TestKit.Waiting;

namespace Catga.Service.Tests.OneCall;

public sealed class BackgroundEndpointTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_the_user_who_starts_a_command_sees_its_progress_and_its_result()
    {
        TaskCompletionSource gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using TestService web = await Create(gate).StartAsync();

        Uri location = await StartAsync(web, "ada", "Müller <b>", key: "one");

        Assert.StartsWith("/api/shops/7/exports/", location.OriginalString, StringComparison.Ordinal);
        await Poll.UntilAsync("the progress", async () => await ReadAsync(web, "ada", location) is { State: "running", Progress.Percent: 40 });
        foreach (string? other in (string?[])["bob", null])
        {
            using HttpResponseMessage hidden = await SendAsync(web, other, new(HttpMethod.Get, location));
            Assert.Equal(HttpStatusCode.NotFound, hidden.StatusCode);
        }

        using HttpResponseMessage otherShop = await SendAsync(web, "ada", new(HttpMethod.Get, location.OriginalString.Replace("/7/", "/8/", StringComparison.Ordinal)));
        Assert.Equal(HttpStatusCode.NotFound, otherShop.StatusCode);
        gate.SetResult();
        Assert.Equal(new("succeeded", null, "7: Müller <b>", null), await WaitAsync(web, "ada", location));
        Assert.Equal(location, await StartAsync(web, "ada", "Müller <b>", key: "one"));
        Assert.NotEqual(location, await StartAsync(web, "bob", "Müller <b>", key: "one"));
    }

    [Theory]
    [InlineData("invalid", CatgaErrorCodes.Invalid, "The format is unknown.")]
    [InlineData("throws", CatgaErrorCodes.HandlerFailed, "The command failed because of an internal error.")]
    public async Task A_failure_shows_its_error_but_not_the_text_of_an_exception(string format, string code, string message)
    {
        await using TestService web = await Create(new()).StartAsync();

        BackgroundStatus<string> status = await WaitAsync(web, user: null, await StartAsync(web, user: null, format, key: null));

        Assert.Equal(("failed", new CatgaError(code, message)), (status.State, status.Error));
    }

    [Fact]
    public async Task A_command_whose_result_is_not_stored_cannot_be_mapped()
    {
        await using TestService web = new()
        {
            Register = services => services.AddDbContext<ShopContext>(databases.Create(isPostgres: false)).AddShop().WithDatabase<ShopContext>(),
            Map = static app => app.MapBackground<CloseDay>("/days"),
        };

        Assert.Contains("[Background(KeepsResult = true)]", await web.FailToStartAsync(), StringComparison.Ordinal);
    }

    private static async Task<Uri> StartAsync(TestService web, string? user, string format, string? key)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, "/api/shops/7/exports") { Content = JsonContent.Create(new { format }) };
        if (key is not null)
            request.Headers.Add("Idempotency-Key", key);
        using HttpResponseMessage response = await SendAsync(web, user, request);
        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
        return response.Headers.Location!;
    }

    private static async Task<BackgroundStatus<string>> WaitAsync(TestService web, string? user, Uri location)
    {
        await Poll.UntilAsync("the end", async () => (await ReadAsync(web, user, location)).State is not ("waiting" or "running"));
        return await ReadAsync(web, user, location);
    }

    private static async Task<BackgroundStatus<string>> ReadAsync(TestService web, string? user, Uri location)
    {
        using HttpResponseMessage response = await SendAsync(web, user, new(HttpMethod.Get, location));
        return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<BackgroundStatus<string>>(TestToken))!;
    }

    private static async Task<HttpResponseMessage> SendAsync(TestService web, string? user, HttpRequestMessage request)
    {
        using (request)
        {
            if (user is not null)
                request.Headers.Add("X-User", user);
            return await web.Http.SendAsync(request, TestToken);
        }
    }

    private TestService Create(TaskCompletionSource gate) => new()
    {
        Register = services => services.AddSingleton(gate).AddDbContext<ExportContext>(databases.Create(isPostgres: false))
            .AddRequestHandler<Export, string, ExportHandler>().WithDatabase<ExportContext>(),
        Prepare = static services => services.Get<ExportContext>().Database.EnsureCreatedAsync(TestToken),
        Map = static app =>
        {
            app.Use(static (context, next) =>
            {
                if (context.Request.Headers["X-User"] is [{ } user])
                    context.User = new(new ClaimsIdentity([new(ClaimTypes.NameIdentifier, user)], "header"));
                return next(context);
            });
            app.MapGroup("/api").MapBackground<Export>("/shops/{shop}/exports");
        },
    };

    internal sealed class ExportContext(DbContextOptions<ExportContext> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
    }

    internal sealed record Export(int Shop, string Format) : ICommand<string>;

    [Background(KeepsResult = true, MaxAttempts = 1)]
    [NotTransactional]
    internal sealed class ExportHandler(CurrentRun run, TaskCompletionSource gate) : IRequestHandler<Export, string>
    {
        public async ValueTask<CatgaResult<string>> HandleAsync(Export request, CancellationToken cancellationToken)
        {
            if (request.Format is "invalid" or "throws")
                return request.Format is "invalid" ? CatgaError.Invalid("The format is unknown.") : throw new IOException("Password=secret");

            run.Report(40);
            await gate.Task.WaitAsync(cancellationToken);
            return $"{request.Shop}: {request.Format}";
        }
    }
}
