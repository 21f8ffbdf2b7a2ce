// Each origin repeats a command after each outcome, with a database and one process.
// Uses: Ledger
// Uses: Redeliveries
using Catga.Cluster;

// The first attempt:                 success throws  503     409     custom  permanent
const string Expected = """
    client, transaction               new     new     new     new     new     new
    custom source, transaction        stored  same    same    same    same    same
    broker, transaction               stored  same    same    same    same    same
    queue, transaction                stored  new     new     new     new!    new!
    delayed, transaction              stored  new     new     new     new!    new!
    client, no transaction            new     new     new     new     new     new
    custom source, no transaction     same    same    same    same    same    same
    broker, no transaction            same    new     new     new     new     new
    queue, no transaction             stored  new     new     new     new!    new!
    delayed, no transaction           stored  new     new     new     new!    new!
    client, IIdentified               stored  new     new     stored  stored  stored
    custom source, IIdentified        stored  same    same    stored  stored  stored
    broker, IIdentified               stored  same    same    same    same    same
    queue, IIdentified                stored  new     new     new     new!    new!
    delayed, IIdentified              stored  new     new     new     new!    new!
    event, transaction                stored  same    same    same    same    same
    event, no transaction             new     new     new     new     new     new
    queued event, transaction         stored  same    same    same    same    same!
    """;

Attempts attempts = [];
WebApplication app = await Ledger.StartAsync(
    await NewPostgresAsync(), services => services.AddSingleton(attempts).AddSingleton<Steps>().AddMessageReceiver());
Redeliveries table = new(app, attempts);
table.AddCommand("transaction", (id, outcome) => new Stored(id, outcome));
table.AddCommand("no transaction", (id, outcome) => new Plain(id, outcome));
table.AddCommand("IIdentified", (id, outcome) => new Identified(id, outcome));
table.AddEvents();
await table.CheckAsync(Expected);
