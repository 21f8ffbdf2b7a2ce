using System.ComponentModel.DataAnnotations;
using Catga.Behaviors;
using Catga.FluentValidation;
using FluentValidation;

namespace Catga.AspNetCore.Tests.Behaviors;

/// <summary>Checks that a large invalid request gets a small response.</summary>
public sealed class ValidationErrorLimitTests
{
    private const string Note = "Only the first 100 errors are listed.";

    [Theory]
    [InlineData(100, false)]
    [InlineData(101, true)]
    [InlineData(5_000, true)]
    public async Task At_most_100_errors_are_listed(int items, bool isCut)
    {
        Order order = new([.. Enumerable.Range(0, items).Select(_ => new Line(0))]);
        InlineValidator<Order> rules = [];
        rules.RuleForEach(each => each.Lines).Must(line => line.Quantity > 0);
        InlineValidator<Order> custom = [];
        custom.RuleForEach(each => each.Lines).Custom((_, context) => context.AddFailure("No."));

        CatgaError?[] errors =
        [
            await CheckAsync(new ValidationBehavior<Order, Unit>(), order),
            await CheckAsync(new FluentValidationBehavior<Order, Unit>([rules]), order),
            await CheckAsync(new FluentValidationBehavior<Order, Unit>([custom]), order),
        ];

        Assert.All(errors, error =>
        {
            Assert.Equal(100, error!.Details!.Sum(field => field.Value.Count));
            Assert.Equal(isCut, error.Message.EndsWith(Note, StringComparison.Ordinal));
        });
    }

    [Fact]
    public async Task A_validator_stops_when_it_has_found_more_errors_than_are_listed()
    {
        int calls = 0;
        InlineValidator<Order> rules = [];
        rules.RuleForEach(each => each.Lines)
            .ChildRules(line => line.RuleFor(each => each.Quantity).Must(_ => ++calls < 0));

        await CheckAsync(
            new FluentValidationBehavior<Order, Unit>([rules]), new Order([.. Enumerable.Repeat(new Line(0), 5_000)]));

        Assert.Equal(101, calls);
    }

    [Fact]
    public async Task Shared_objects_and_cycles_do_not_multiply_the_work_in_a_large_request()
    {
        Node shared = new([]);
        shared.Others.Add(shared);
        for (int level = 0; level < 100; level++)
            shared = new([shared, shared]);
        Node request = new([.. Enumerable.Range(0, 20_000).Select(_ => new Node([])), shared]);

        Assert.Null(await CheckAsync(new ValidationBehavior<Node, Unit>(), request));
    }

    private static async Task<CatgaError?> CheckAsync<T>(IPipelineBehavior<T, Unit> behavior, T request) =>
        (await behavior.HandleAsync(
            request, new DelegateNext<T, Unit>(_ => Unit.Value), TestContext.Current.CancellationToken)).Error;

    private sealed record Line([Range(1, 100)] int Quantity);

    private sealed record Order(Line[] Lines);

    private sealed class Node(List<Node> others)
    {
        [Required]
        public List<Node> Others { get; } = others;
    }
}
