using System.ComponentModel.DataAnnotations;
using Catga.Behaviors;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.AspNetCore.Tests.Behaviors;

public sealed class ValidatedAttributeTests
{
    [Fact]
    public async Task An_invalid_request_is_refused_with_the_errors_of_each_field()
    {
        await using ServiceProvider services = new ServiceCollection().AddCatga().BuildServiceProvider();
        PlaceOrder request = new("", "nobody", [new OrderLine("tea", 0), new OrderLine("", 3)], new Address());

        CatgaResult<string> result = await services.GetRequiredService<ISender>().SendAsync(request);

        Assert.Equal(CatgaErrorCodes.Invalid, result.Error?.Code);
        Assert.Equal(
            ["Address.City", "Customer", "Lines[0].Quantity", "Lines[1].Product", "Mail"],
            result.Error?.Details?.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(["The Customer field is required."], result.Error!.Details!["Customer"]);
    }

    [Fact]
    public async Task A_valid_request_reaches_its_handler()
    {
        await using ServiceProvider services = new ServiceCollection().AddCatga().BuildServiceProvider();
        PlaceOrder request = new("Ada", "ada@example.org", [new OrderLine("tea", 1)], new Address { City = "London" });

        CatgaResult<string> result = await services.GetRequiredService<ISender>().SendAsync(request);

        Assert.Equal("Ada", result.Value);
    }

    [Theory]
    [InlineData(3, 1, "First", "First must not be after Last.")]
    [InlineData(9, 9, "", "These days are a holiday.")]
    public async Task A_request_can_check_itself(int first, int last, string field, string message)
    {
        ValidationBehavior<BookDays, Unit> behavior = new();

        CatgaResult<Unit> result = await behavior.HandleAsync(
            new BookDays(first, last), new DelegateNext<BookDays, Unit>(_ => Unit.Value), CancellationToken.None);

        Assert.Equal(message, Assert.Single(result.Error!.Details![field]));
    }

    [Fact]
    public async Task Objects_that_refer_to_each_other_are_checked_once()
    {
        Person ada = new() { Name = "Ada" };
        ada.Friends = [ada, new Person { Friends = [ada] }];

        CatgaResult<Unit> result = await new ValidationBehavior<Person, Unit>().HandleAsync(
            ada, new DelegateNext<Person, Unit>(_ => Unit.Value), CancellationToken.None);

        Assert.Equal("Friends[1].Name", Assert.Single(result.Error!.Details!.Keys));
    }

    public sealed record PlaceOrder(
        [Required] string Customer, [EmailAddress] string Mail, IReadOnlyList<OrderLine> Lines, Address Address)
        : ICommand<string>;

    public sealed record OrderLine([Required] string Product, [Range(1, 100)] int Quantity);

    public sealed class Address
    {
        [Required]
        public string? City { get; init; }
    }

    [Validated]
    internal sealed class PlaceOrderHandler : IRequestHandler<PlaceOrder, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(PlaceOrder request, CancellationToken cancellationToken) =>
            new(request.Customer);
    }

    private sealed record BookDays(int First, int Last) : IValidatableObject
    {
        public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
        {
            if (First > Last)
                yield return new ValidationResult("First must not be after Last.", [nameof(First)]);
            if (First == 9)
                yield return new ValidationResult("These days are a holiday.");
        }
    }

    private sealed class Person
    {
        [Required]
        public string? Name { get; init; }

        public IReadOnlyList<Person> Friends { get; set; } = [];
    }
}
