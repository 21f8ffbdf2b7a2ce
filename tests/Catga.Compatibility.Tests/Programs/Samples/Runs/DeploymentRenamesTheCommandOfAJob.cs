// The job of a renamed command stays one job.
// Uses: Works
string database = NewSqlite();
WebApplication old = await LaunchAsync(
    database, "Web", services => services.AddRequestHandler<Bill, Unit, BillHandler>().AddSchedule(new Bill(), TimeSpan.FromDays(1)));
await UntilAsync("the job", async () => await old.Jobs().ReadJobsAsync().OkAsync() is [_]);

await LaunchAsync(
    database, "Web", services => services.AddRequestHandler<Charge, Unit, ChargeHandler>().AddSchedule(new Charge(), TimeSpan.FromHours(5)));

await UntilAsync("the update", async () => (await old.Jobs().ReadJobsAsync().OkAsync()).Any(job => job.Schedule == "05:00:00"));
Assert.Equal("Bill", Assert.Single(await old.Jobs().ReadJobsAsync().OkAsync()).Name);

record Bill : ICommand;

[MessageName("charge", FormerNames = ["Bill"])]
record Charge : ICommand;

class BillHandler : IRequestHandler<Bill>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Bill request, CancellationToken cancellationToken) => Unit.Value;
}

class ChargeHandler : IRequestHandler<Charge>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Charge request, CancellationToken cancellationToken) => Unit.Value;
}
