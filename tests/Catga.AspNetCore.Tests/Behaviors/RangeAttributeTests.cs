using System.ComponentModel.DataAnnotations;
using Catga.Behaviors;

namespace Catga.AspNetCore.Tests.Behaviors;

/// <summary><see cref="RangeAttribute"/> throws an exception for a value that it cannot convert to its own type.</summary>
public sealed class RangeAttributeTests
{
    [Theory]
    [InlineData(2_147_483_648, "1", "Count")]
    [InlineData(1, "abc", "Price")]
    public async Task A_value_that_the_range_cannot_convert_is_rejected_with_the_field_name(long count, string price, string name)
    {
        CatgaResult<Unit> result = await CheckAsync(new Buy(count, price));

        Assert.Equal(name, Assert.Single(result.Error!.Details!).Key);
    }

    [Fact]
    public Task A_range_with_wrong_limits_is_a_bug_of_the_application() =>
        Assert.ThrowsAnyAsync<ArgumentException>(() => CheckAsync(new Sell("1")));

    private static async Task<CatgaResult<Unit>> CheckAsync<T>(T request) =>
        await new ValidationBehavior<T, Unit>().HandleAsync(
            request, new DelegateNext<T, Unit>(_ => Unit.Value), TestContext.Current.CancellationToken);

    private sealed record Buy([Range(1, 100)] long Count, [Range(typeof(decimal), "0", "10")] string Price);

    private sealed record Sell([Range(typeof(decimal), "low", "high")] string Price);
}
