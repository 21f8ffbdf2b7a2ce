namespace Catga.Cluster.Tests.Analyzers;

public sealed class ForwardInTransactionAnalyzerTests
{
    private const string Send = "await sender.SendAsync(new AddOrder());";
    private const string Begin = "await using var transaction = await shop.Database.BeginTransactionAsync();";
    private const string Both = "[ForwardToLeader, Transactional]";
    private const string Database = "Catga.Service.Setup.WithDatabase<Shop>(new ServiceCollection());";

    // This project references neither Entity Framework Core nor Catga.Service.
    private const string Libraries = """
        class Shop : Microsoft.EntityFrameworkCore.DbContext;
        class Archive : Microsoft.EntityFrameworkCore.DbContext;

        namespace Catga.Service
        {
            static class Setup { internal static void WithDatabase<T>(this IServiceCollection services) { } }
        }

        namespace Microsoft.EntityFrameworkCore
        {
            class DbContext { public IFacade Database => null!; }

            interface IFacade
            {
                ITransaction BeginTransaction();
                Task<ITransaction> BeginTransactionAsync();
                void CommitTransaction();
            }

            interface ITransaction : IDisposable, IAsyncDisposable { Task CommitAsync(); void Rollback(); }
        }
        """;

    [Fact]
    public async Task The_message_names_the_command_and_the_sending_handler() => Assert.Equal(
        [
            "CATGA107: 'AddOrder' joins this transaction on the leader, but commits separately when a follower forwards it. "
            + "Add [ForwardToLeader] to 'CheckoutHandler', enqueue the command, or send it after the commit.",
        ],
        await AnalyzeAsync("", Both, Handler("[Transactional]", Send)));

    [Theory]
    [InlineData(true, Database, "", "[ForwardToLeader]")]
    [InlineData(true, "[assembly: Transactional]", "", "[ForwardToLeader]")]
    [InlineData(false, "", "", Both)]
    [InlineData(false, "", "[Transactional]", "[ForwardToLeader]")]
    [InlineData(false, Database, "", "")]
    [InlineData(false, Database, "", "[LeaderOnly]")]
    [InlineData(false, Database, "", "[ForwardToLeader, NotTransactional]")]
    [InlineData(false, Database, "", "[ForwardToLeader, NotRegistered]")]
    [InlineData(false, Database, "[NotTransactional]", Both)]
    [InlineData(false, Database, "[ForwardToLeader]", Both)]
    [InlineData(false, Database, "[LeaderOnly]", Both)]
    [InlineData(false, "[assembly: ForwardToLeader]", "[Transactional]", Both)]
    [InlineData(false, "Catga.Store.StoreRegistrationExtensions.AddReplicatedStore(null!);", "[Transactional]", Both)]
    [InlineData(false, "using Catga.Cluster.DependencyInjection; new ServiceCollection().AddLeaderOnlyBehavior<Checkout, int>();", "[Transactional]", Both)]
    [InlineData(false, "new ServiceCollection().AddPipelineBehavior<Checkout, int, ForwardToLeaderBehavior<Checkout, int>>();", "[Transactional]", Both)]
    public async Task A_handler_is_reported_only_if_both_have_a_transaction_and_only_the_command_needs_the_leader(
        bool isReported, string program, string sender, string receiver) =>
        Assert.Equal(isReported ? 1 : 0, (await AnalyzeAsync(program, receiver, Handler(sender, Send))).Length);

    [Theory]
    [InlineData("Func<Task> afterCommit = async () => { " + Send + " };")]
    [InlineData("async Task LaterAsync() { " + Send + " }")]
    [InlineData("ISender ofOtherScope = null!; await ofOtherScope.SendAsync(new AddOrder());")]
    [InlineData("IRequest<int> any = new AddOrder(); await sender.SendAsync(any);")]
    [InlineData("IClusterCoordinator cluster = null!; if (cluster.IsLeader) " + Send)]
    public async Task A_send_that_may_be_correct_is_not_reported(string code) =>
        Assert.Empty(await AnalyzeAsync(Database, Both, Handler("", code)));

    [Fact]
    public async Task A_query_has_no_transaction_by_default() =>
        Assert.Empty(await AnalyzeAsync(Database, Both, Handler("", Send).Replace("ICommand", "IQuery")));

    [Theory]
    [InlineData("", 1)]
    [InlineData("[ForwardToLeader]", 0)]
    public async Task An_event_handler_is_reported_unless_it_runs_on_the_leader(string attribute, int expected)
    {
        string handler = $$"""
            record Paid : INotification;

            {{attribute}}
            class PaidHandler(ISender sender) : INotificationHandler<Paid>
            {
                public async ValueTask HandleAsync(Paid paid, CancellationToken cancellationToken) { {{Send}} }
            }
            """;

        Assert.Equal(expected, (await AnalyzeAsync(Database, Both, handler)).Length);
    }

    [Theory]
    [InlineData(true, Begin + Send + "await transaction.CommitAsync();")]
    [InlineData(true, "using (var transaction = shop.Database.BeginTransaction()) { AddOrder order = new(); await sender.SendAsync<AddOrder, int>(order); }")]
    [InlineData(false, Send + Begin)]
    [InlineData(false, Begin + "await transaction.CommitAsync();" + Send)]
    [InlineData(false, Begin + "transaction.Rollback();" + Send)]
    [InlineData(false, Begin + "shop.Database.CommitTransaction();" + Send)]
    [InlineData(false, "{ " + Begin + " }" + Send)]
    [InlineData(false, Begin + "Func<Task> later = async () => { " + Send + " };")]
    [InlineData(false, "using var transaction = archive.Database.BeginTransaction();" + Send)]
    [InlineData(false, "Shop own = new(); using var transaction = own.Database.BeginTransaction();" + Send)]
    public async Task An_endpoint_is_reported_only_while_its_transaction_is_open(bool isReported, string code)
    {
        string program = $$"""{{Database}} WebApplication.Create().MapPost("/", async (Shop shop, Archive archive, ISender sender) => { {{code}} });""";

        Assert.Equal(isReported ? 1 : 0, (await AnalyzeAsync(program, "[ForwardToLeader]", "")).Length);
    }

    private static string Handler(string attribute, string code) => $$"""
        record Checkout : ICommand<int>;

        {{attribute}}
        class CheckoutHandler(ISender sender) : IRequestHandler<Checkout, int>
        {
            public async ValueTask<CatgaResult<int>> HandleAsync(Checkout request, CancellationToken cancellationToken)
            {
                {{code}}
                return 1;
            }
        }
        """;

    private static Task<string[]> AnalyzeAsync(string program, string attribute, string sender) => ClusterAnalyzerRunner.SayAboutAsync($$"""
        {{program}}
        {{sender}}
        sealed record AddOrder : ICommand<int>;

        {{attribute}}
        class AddOrderHandler : IRequestHandler<AddOrder, int>
        {
            public ValueTask<CatgaResult<int>> HandleAsync(AddOrder request, CancellationToken cancellationToken) => new(1);
        }

        {{Libraries}}
        """);
}
