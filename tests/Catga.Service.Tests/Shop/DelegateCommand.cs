namespace Catga.Service.Tests.Shop;

/// <summary>A command that does what a test says, with the services of its scope.</summary>
internal sealed record Work(Func<IServiceProvider, Task<CatgaResult<Unit>>> Run) : ICommand
{
    internal static Work Of(Func<IServiceProvider, Task> run) => new(async services =>
    {
        await run(services);
        return CatgaResult.Success();
    });

    internal static Work That(Action<IServiceProvider> run) => Of(services =>
    {
        run(services);
        return Task.CompletedTask;
    });
}

internal class WorkHandler(IServiceProvider services) : IRequestHandler<Work>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Work request, CancellationToken cancellationToken) =>
        await request.Run(services);
}
