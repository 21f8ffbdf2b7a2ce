// A connection has no savepoints, as with MultipleActiveResultSets on SQL Server. A handler schedules a known id.
// Uses: Ledger
using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

await using Request request = new(await Ledger.StartAsync(NewSqlite(), register: services =>
    services.ConfigureDbContext<Ledger>(options => options.ReplaceService<IRelationalTransactionFactory, Plain>())));
DateTimeOffset due = DateTimeOffset.UtcNow.AddDays(1);
Guid known = (await request.Jobs.SendAtAsync(new Remind(""), due)).Value;

Assert.True(await request.SendAsync(async () =>
{
    request.Ledger.Add(new Account { Total = 10 });
    Assert.True((await request.Jobs.SendAtAsync(new Remind(""), due, known)).IsSuccess);
}));

Assert.Equal(10, await request.Ledger.Accounts.SumAsync(account => account.Total));

class Plain(ISqlGenerationHelper sql) : IRelationalTransactionFactory
{
    public RelationalTransaction Create(
        IRelationalConnection connection, DbTransaction transaction, Guid id, IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger, bool isOwned) =>
        new PlainTransaction(connection, transaction, id, logger, isOwned, sql);
}

class PlainTransaction(
    IRelationalConnection connection, DbTransaction transaction, Guid id, IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger, bool isOwned, ISqlGenerationHelper sql)
    : RelationalTransaction(connection, transaction, id, logger, isOwned, sql)
{
    public override bool SupportsSavepoints => false;
}
