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
    public void A_key_has_the_same_text_in_every_culture()
    {
        LockKeyReader reader = new(typeof(Booking).GetProperty(nameof(Booking.Key))!);
        using CultureScope german = new("de-DE");

        Assert.Equal("NIGHT { ROOM = 7, DAY = 03/01/2027 }", reader.Read(new Booking(new Night(7, Day))));
    }

    [Fact]
    public async Task A_handler_keeps_its_culture()
    {
        foreach (object key in (object[])[Day, -1.5m, "id", new Room(7), ("room", 7)])
            Assert.Equal("de-DE", await ReadInHandlerAsync(key));
    }

    private static async Task<string> ReadInHandlerAsync(object key)
    {
        using CultureScope german = new("de-DE");
        await using ServiceProvider services = new ServiceCollection().BuildServiceProvider();
        KeyedLockTable table = new(new CommandScope(), new RuntimeWarnings(services));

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
