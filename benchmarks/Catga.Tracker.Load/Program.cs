using Catga;
using Catga.Outbox.Load;
using Catga.Service;
using Catga.Tracker.Load;
using Microsoft.EntityFrameworkCore;

DirectoryInfo folder = Directory.CreateTempSubdirectory("catga-tracker-");
await using (PostgresServer server = await PostgresServer.StartAsync(folder.FullName))
{
    string database = await server.CreateDatabaseAsync();
    WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
    builder.Logging.ClearProviders();
    builder.Services.AddDbContext<Catalog>(options => options.UseNpgsql(database)).AddCatga().WithDatabase<Catalog>();
    await using WebApplication app = builder.Build();
    DbContextOptions<Catalog> plain = new DbContextOptionsBuilder<Catalog>().UseNpgsql(database).Options;
    await using (Catalog catalog = new(plain))
        await catalog.Database.EnsureCreatedAsync();

    Console.WriteLine("| Commands | Nested | Tracked | Bytes per row | Catga, CPU ms | EF Core, CPU ms | Ratios |");
    Console.WriteLine("|---:|---|---:|---:|---:|---:|---|");
    Workload[] workloads =
    [
        new(200, true, 0, 20), new(2_000, true, 0, 20), new(2_000, true, 0, 10_000),
        new(10, false, 5_000, 20), new(10, false, 50_000, 20),
    ];

    // The arguments select rows by their numbers, for a profiler.
    foreach (Workload work in workloads.Where((_, row) => args.Length == 0 || args.Contains($"{row + 1}")))
    {
        // The first round warms up.
        List<(double Catga, double Plain)> rounds = [];
        for (int round = 0; round <= 3; round++)
            rounds.Add((await work.SendAsync(app.Services), await work.SaveAsync(plain)));
        rounds.RemoveAt(0);
        string ratios =
            string.Join(", ", rounds.Select(each => FormattableString.Invariant($"{each.Catga / each.Plain:F2}")));
        double catga = rounds.Select(each => each.Catga).Order().ElementAt(1);
        double efCore = rounds.Select(each => each.Plain).Order().ElementAt(1);
        Console.Write(FormattableString.Invariant($"| {work.Commands} | {work.IsNested} | {work.Tracked} | "));
        Console.WriteLine(FormattableString.Invariant($"{work.Bytes} | {catga:F0} | {efCore:F0} | {ratios} |"));
    }
}

folder.Delete(recursive: true);
