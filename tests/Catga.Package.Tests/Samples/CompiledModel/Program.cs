using Catga;
using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Diary;
using Microsoft.EntityFrameworkCore;

HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddDbContext<DiaryContext>(options => options.UseSqlite("Data Source=diary.db"));
builder.Services.AddCatga().AddCatgaEntityFramework<DiaryContext>().AddOutboxRelay().AddJobs();
using IHost host = builder.Build();

await using (AsyncServiceScope scope = host.Services.CreateAsyncScope())
{
    DiaryContext diary = scope.ServiceProvider.GetRequiredService<DiaryContext>();
    await diary.Database.EnsureCreatedAsync();
    Console.WriteLine($"model: {diary.Model.GetType().Name}");
}

await host.StartAsync();
_ = await host.Services.GetRequiredService<IJobScheduler>().SendAtAsync(new Write("tea"), DateTimeOffset.UnixEpoch);
await host.WaitForShutdownAsync();
