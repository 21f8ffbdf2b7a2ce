using System.Globalization;
using Catga.Cluster;
using Catga.KeyedLocks;
using Catga.Startup;
using Catga.TestKit.Cultures;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Behaviors;

/// <summary>Request localization gives each request its own culture, which must not silently change its key.</summary>
public sealed class LockKeyCultureTests
{
    private static readonly DateOnly Day = new(2027, 3, 1);

    [Fact]
    public async Task A_key_whose_text_depends_on_the_culture_is_reported()
    {
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => ReadInHandlerAsync(new Night(7, Day)));

        Assert.StartsWith("CATGA7115", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Other_keys_are_not_reported_and_their_handlers_keep_the_culture()
    {
        foreach (object key in (object[])[Day, -1.5m, "id", new Room(7), ("room", 7)])
            Assert.Equal("de-DE", await ReadInHandlerAsync(key));
    }

    private static async Task<string> ReadInHandlerAsync(object key)
    {
        using CultureScope german = new("de-DE");
        await using ServiceProvider services = new ServiceCollection()
            .Configure<CatgaOptions>(options => options.WarningsAsErrors.Add("CATGA7115")).BuildServiceProvider();
        KeyedLockTable table = new(new CommandScope(), new RuntimeWarnings(services), services);

        CatgaResult<string> culture = await table.RunAsync<string>(
            new LockKeyReader(typeof(Booking).GetProperty(nameof(Booking.Key))!),
            new Booking(key),
            typeof(Booking),
            static _ => new(CatgaResult<string>.Success(CultureInfo.CurrentCulture.Name)),
            TestContext.Current.CancellationToken);
        return culture.GetValueOrThrow();
    }

    private sealed record Booking(object Key);

    private sealed record Room(int Number);

    private sealed record Night(int Room, DateOnly Day);
}
