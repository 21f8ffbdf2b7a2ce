// A web application and a worker with the tables of version 1, for the programs with the comment "Uses: Mailing".
static class Mailing
{
    /// <summary>Starts both with both handlers, and stops them. Then the web application starts without one.</summary>
    public static async Task<WebApplication> RemoveHandlerAsync(string database)
    {
        Desk.Version = 1;
        WebApplication web = await LaunchAsync(database, "Web", AddBoth);
        await (await LaunchAsync(database, "Worker", AddBoth)).StopAsync();
        await web.StopAsync();
        return await LaunchAsync(database, "Web", services => services.AddNotificationHandler<Placed, Audit>());
    }

    public static void AddBoth(IServiceCollection services) =>
        services.AddNotificationHandler<Placed, Audit>().AddNotificationHandler<Placed, Mail>();
}

class Mail(Desk desk) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) => desk.Write($"Mail {placed.Order}");
}

class Audit(Desk desk) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) => desk.Write($"Audit {placed.Order}");
}
