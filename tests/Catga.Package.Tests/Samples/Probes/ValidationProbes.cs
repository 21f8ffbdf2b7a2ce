using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;
using Catga;
using Catga.Behaviors;

namespace Probes;

/// <summary>None of these types is in the JSON context, which would keep their members for another reason.</summary>
internal static class ValidationProbes
{
    public static async Task RunAsync(ProbeRunner runner)
    {
        Line invalid = new(0);
        (string Name, IRequest<string> Request)[] probes =
        [
            ("a valid record", new Withdraw("main", 5)),
            ("a range on a parameter", new Withdraw("main", -5)),
            ("a required parameter", new Withdraw("", 5)),
            ("a property of a base class", new Register { Email = "nobody" }),
            ("a comparison of properties", new Register { Password = "one", Repeated = "two" }),
            ("the length of a set", new Register { Tags = ["only"] }),
            ("a custom attribute", new Register { Seats = 3 }),
            ("a rule for the whole object", new Register { Seats = 100 }),
            ("a nested object", new Order { First = invalid }),
            ("a nested struct", new Order { Size = new Size(0) }),
            ("a list", new Order { List = [new(1), invalid] }),
            ("an array", new Order { Array = [invalid] }),
            ("a collection expression", new Order { ReadOnly = [invalid] }),
            ("a set", new Order { Set = [invalid] }),
            ("a lazy sequence", new Order { Sequence = Enumerable.Range(0, 1).Select(quantity => new Line(quantity)) }),
            ("a dictionary", new Order { ByName = new Dictionary<string, Line> { ["tea"] = invalid } }),
            ("a dictionary of structs", new Order { Sizes = new() { [7] = new Size(0) } }),
            ("a tuple", new Order { Pair = (1, invalid) }),
            ("a generic class", new Order { Box = new Box<Line>(invalid) }),
            ("a derived type", new Order { Payment = new Card("12") }),
            ("a private type in an object", new Order { Anything = new Secret(0) }),
            ("a wrapper without rules in an object", new Order { Anything = new Parcel(invalid) }),
            ("a generic wrapper in an object", new Order { Anything = new Carrier<Line>(invalid) }),
            ("a generic request", new Create<Customer>(new Customer(""))),
        ];
        foreach ((string name, IRequest<string> request) in probes)
            await runner.SendAsync($"validation of {name}", _ => request);

        await runner.RunAsync("validation of a stream", async (node, _) =>
        {
            try
            {
                return $"{await node.GetRequiredService<IMediator>().StreamAsync(new Export(5000)).CountAsync()} items";
            }
            catch (CatgaException refusal)
            {
                return ProbeRunner.Describe<int>(refusal.Error);
            }
        });
    }

    private sealed record Secret([Range(1, 9)] int Level);
}

internal sealed record Withdraw([Required] string Account, [Range(1, 100)] int Amount) : ICommand<string>;

internal abstract class Contact
{
    [EmailAddress]
    public string Email { get; init; } = "ada@example.com";
}

internal sealed class Register : Contact, ICommand<string>, IValidatableObject
{
    public string Password { get; init; } = "";

    [Compare(nameof(Password))]
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The generator keeps the other property.")]
    public string Repeated { get; init; } = "";

    [MinLength(2)]
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The generator keeps the count.")]
    public HashSet<string>? Tags { get; init; }

    [Even]
    public int Seats { get; init; }

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
        Seats > 50 ? [new ValidationResult("Too many seats.", [nameof(Seats)])] : [];
}

internal sealed class EvenAttribute : ValidationAttribute
{
    public override bool IsValid(object? value) => value is int number && number % 2 == 0;
}

internal sealed record Line([Range(1, 10)] int Quantity);

internal readonly record struct Size([Range(1, 10)] int Width);

internal sealed record Box<T>(T Content);

internal sealed record Parcel(Line Content);

internal sealed record Carrier<T>(T Load);

internal sealed record Create<T>(T Item) : ICommand<string>;

internal sealed record Customer([Required] string Name);

internal interface IPayment;

internal sealed record Card([StringLength(16, MinimumLength = 16)] string Number) : IPayment;

internal sealed class Order : ICommand<string>
{
    public Line? First { get; init; }

    public Size? Size { get; init; }

    public List<Line>? List { get; init; }

    public Line[]? Array { get; init; }

    public IReadOnlyList<Line>? ReadOnly { get; init; }

    public HashSet<Line>? Set { get; init; }

    public IEnumerable<Line>? Sequence { get; init; }

    public IReadOnlyDictionary<string, Line>? ByName { get; init; }

    public Dictionary<int, Size>? Sizes { get; init; }

    public (int Number, Line Line)? Pair { get; init; }

    public Box<Line>? Box { get; init; }

    public IPayment? Payment { get; init; }

    public object? Anything { get; init; }
}

internal sealed record Export([Range(1, 100)] int Take) : IStreamRequest<int>;

[ValidatedStream]
internal sealed class ExportHandler : IStreamRequestHandler<Export, int>
{
    public IAsyncEnumerable<int> HandleAsync(Export request, CancellationToken cancellationToken) =>
        AsyncEnumerable.Range(1, request.Take);
}

[Validated]
internal sealed class ValidatedHandler
    : IRequestHandler<Withdraw, string>, IRequestHandler<Register, string>, IRequestHandler<Order, string>,
      IRequestHandler<Create<Customer>, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Create<Customer> request, CancellationToken cancellationToken) => new("ran");

    public ValueTask<CatgaResult<string>> HandleAsync(Withdraw request, CancellationToken cancellationToken) => new("ran");

    public ValueTask<CatgaResult<string>> HandleAsync(Register request, CancellationToken cancellationToken) => new("ran");

    public ValueTask<CatgaResult<string>> HandleAsync(Order request, CancellationToken cancellationToken) => new("ran");
}
