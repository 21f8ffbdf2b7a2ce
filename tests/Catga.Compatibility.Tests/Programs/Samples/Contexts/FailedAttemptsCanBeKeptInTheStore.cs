// Catga:UndoesFailedAttempts and its warning also apply to the replicated store.
// Release: 2f4a496
// Uses: Attempts
using Catga.Service;
using Catga.Store;

foreach (string choice in (string[])["", "true", "false"])
{
    WebApplicationBuilder builder = CreateNodeBuilder(
        [$"Cluster:PersistentStatePath={NewFolder()}", .. choice == "" ? [] : (string[])[$"Catga:UndoesFailedAttempts={choice}"]]);
    builder.Services.AddCatga().WithReplicatedStore();
    WebApplication app = await StartAsync(builder.Build());
    await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
    T Get<T>() where T : notnull => scope.ServiceProvider.GetRequiredService<T>();
    int before = Logged("CATGA7418");

    await Get<ISender>().SendAsync(new Retried(async attempt =>
    {
        Get<IStoreTransaction>().Put("retried", attempt);
        return attempt == 2;
    })).ThrowIfFailedAsync();
    await Get<ISender>().SendAsync(new Parked(
        () =>
        {
            Get<IStoreTransaction>().Put("wrong PINs", 1);
            throw new IOException("The PIN is wrong.");
        },
        _ => { })).ThrowIfFailedAsync();

    IStoreReader state = (await Get<IReplicatedStore>().ReadAsync(ReadConsistency.Linearizable)).GetValueOrThrow();
    Assert.Equal(choice == "false" ? 1 : 0, state.Get<int>("wrong PINs"));
    Assert.Equal(choice == "" ? 1 : 0, Logged("CATGA7418") - before);
    await app.StopAsync();
}

Assert.Equal(1, Logged("CATGA7418: The handler of Parked"));
