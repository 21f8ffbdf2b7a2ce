// Release: 456fcfd
// A rollback of the caller undoes CancelAsync. The log names the setting with which the run stays cancelled.
// Uses: Works
const string Setting = "Catga:Database:JobChangesJoinTransaction";

Assert.Equal(JobRunState.Cancelled, await CancelAsync("commit"));
Assert.Equal(JobRunState.Cancelled, await CancelAsync("roll back", $"{Setting}=false"));
Assert.Equal(JobRunState.Waiting, await CancelAsync("roll back", $"{Setting}=true"));
Assert.Equal(0, Logged(Setting));

foreach ((int before, string end) in ((string[])["roll back", "dispose"]).Index())
{
    Assert.Equal(JobRunState.Waiting, await CancelAsync(end));
    Assert.Equal(before + 1, Logged("Warning", "CancelAsync", Setting));
}

static async Task<JobRunState> CancelAsync(string end, params string[] settings)
{
    WebApplication app = await LaunchAsync(await NewPostgresAsync(), settings);
    Guid id = await app.Jobs().SendAtAsync(new Place(0, 0, null), DateTimeOffset.UtcNow.AddDays(1)).OkAsync();
    await using (AsyncServiceScope scope = app.Services.CreateAsyncScope())
    {
        var database = scope.ServiceProvider.GetRequiredService<Desk>().Database;
        await using var transaction = await database.BeginTransactionAsync();
        await scope.ServiceProvider.GetRequiredService<IJobScheduler>().CancelAsync(id).OkAsync();
        await (end == "commit" ? database.CommitTransactionAsync() : end == "roll back" ? database.RollbackTransactionAsync() : Task.CompletedTask);
    }

    JobRunState state = (await app.FindAsync(id)).State;
    await app.StopAsync();
    return state;
}
