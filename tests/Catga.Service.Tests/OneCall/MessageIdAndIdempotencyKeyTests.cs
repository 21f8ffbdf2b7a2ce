using System.Net;
using Catga.AspNetCore;
using Catga.Service.Tests.Shop;

namespace Catga.Service.Tests.OneCall;

public sealed class MessageIdAndIdempotencyKeyTests(TestDatabaseFixture databases)
{
    [Theory]
    [InlineData("/now")]
    [InlineData("/later")]
    public async Task Conflicting_ids_reject_the_request_before_the_command_runs(string path)
    {
        await using TestService positional = await Create<Positional>().StartAsync();
        await using TestService derived = await Create<Derived>().StartAsync();

        foreach (TestService web in (TestService[])[positional, derived])
        {
            Reply reply = await web.PostAsync(path, WithNewId(), "one");

            Assert.Equal(HttpStatusCode.BadRequest, reply.Status);
            Assert.Equal(
                """{"messageId":["messageId differs from the Idempotency-Key header. Send only one of them."]}""", reply.Json.Raw("errors"));
            Assert.Empty(web.CallLog);
        }
    }

    [Theory]
    [InlineData("/now")]
    [InlineData("/later")]
    public async Task A_request_with_one_id_is_accepted(string path)
    {
        await using TestService positional = await Create<Positional>().StartAsync();
        await using TestService derived = await Create<Derived>().StartAsync();
        await using TestService random = await Create<Generated>().StartAsync();
        string key = $"{Guid.NewGuid()}";

        Reply[] replies =
        [
            await positional.PostAsync(path, WithNewId()),
            await positional.PostAsync(path, """{"invoice":7}""", "one"),
            await positional.PostAsync(path, $$"""{"messageId":"{{key}}","invoice":7}""", key),
            await derived.PostAsync(path, """{"invoice":7}""", "one"),
            await random.PostAsync(path, WithNewId(), "one"),
        ];

        Assert.All(replies, reply => Assert.True(reply.Status is HttpStatusCode.OK or HttpStatusCode.Accepted, reply.Body));
    }

    private static string WithNewId() => $$"""{"messageId":"{{Guid.NewGuid()}}","invoice":7}""";

    private TestService Create<TCommand>()
        where TCommand : ICommand<string> => BackgroundEndpointTestApplication.Create(
        databases.Create(),
        static services => services.AddRequestHandler<TCommand, string, BackgroundEndpointValidationTests.CallLoggingHandler<TCommand>>(),
        static app =>
        {
            app.MapPost<TCommand>("/now");
            app.MapBackground<TCommand>("/later");
        });

    internal sealed record Positional(Guid MessageId, int Invoice) : ICommand<string>, IIdentified;

    internal sealed record Derived(int Invoice) : ICommand<string>, IIdentified
    {
        public Guid MessageId { get; init; } = new(Invoice, 0, 0, new byte[8]);
    }

    internal sealed record Generated(int Invoice) : ICommand<string>, IIdentified
    {
        public Guid MessageId { get; init; } = Guid.NewGuid();
    }
}
