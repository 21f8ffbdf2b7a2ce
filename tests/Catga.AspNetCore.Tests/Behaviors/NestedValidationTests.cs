using System.ComponentModel.DataAnnotations;
using Catga.Behaviors;

namespace Catga.AspNetCore.Tests.Behaviors;

/// <summary>What <c>[Validated]</c> finds in a request, whatever its types declare.</summary>
public sealed class NestedValidationTests
{
    private static readonly Line Good = new(1);
    private static readonly Line Bad = new(0);

    public static TheoryData<object, string> InvalidContents => new()
    {
        { new Dictionary<string, Line> { ["tea"] = Good, ["salt"] = Bad }, "Content[salt].Quantity" },
        { new Dictionary<Line, string> { [Bad] = "salt" }, "Content[Line].Quantity" },
        { new List<List<Line>> { new() { Good }, new() { Good, Bad } }, "Content[1][1].Quantity" },
        { new[] { new[] { Bad } }, "Content[0][0].Quantity" },
        { (Good, "salt", Bad), "Content.Item3.Quantity" },
        { Tuple.Create(1, Bad), "Content.Item2.Quantity" },
        { new List<KeyValuePair<string, Line>> { new("salt", Bad) }, "Content[0].Value.Quantity" },
        { new List<IItem> { Good, Bad }, "Content[1].Quantity" },
        { new List<Item> { new Gift(""), new Item() }, "Content[0].Text" },
        { new object[] { 1, "text", Bad }, "Content[2].Quantity" },
        { Bad, "Content.Quantity" },
        { new Basket { new Line(0) }, "Content[0].Quantity" },
        { new Basket { Owner = "" }, "Content.Owner" },
    };

    [Theory, MemberData(nameof(InvalidContents))]
    public async Task Nested_objects_are_validated_by_their_runtime_types(object content, string field)
    {
        CatgaResult<Unit> result = await Validate(new Parcel(content));

        Assert.Equal(field, Assert.Single(result.Error!.Details!.Keys));
    }

    [Fact]
    public async Task A_request_of_a_derived_class_is_checked_with_its_own_rules()
    {
        CatgaResult<Unit> result = await Validate<Item>(new Gift(""));

        Assert.Equal("Text", Assert.Single(result.Error!.Details!.Keys));
    }

    [Fact]
    public async Task Getters_that_create_objects_of_their_own_type_do_not_prevent_the_check()
    {
        CatgaResult<Unit> valid = await Validate(new Booking(new Days(1), new Area(1)));
        CatgaResult<Unit> invalid = await Validate(new Booking(new Days(0), new Area(0)));

        Assert.True(valid.IsSuccess);
        Assert.Equal(["Area.Size", "Days.First"], invalid.Error!.Details!.Keys.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task An_object_that_a_getter_creates_is_checked()
    {
        CatgaResult<Unit> result = await Validate(new Sum(1, -1));

        Assert.Equal(["Both[0].Quantity", "Total.Quantity"], result.Error!.Details!.Keys.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Lists_that_a_getter_creates_are_checked_on_every_level()
    {
        Folder root = new("a", new Folder("b", new Folder("c", new Folder(""))));

        CatgaResult<Unit> result = await Validate(root);

        Assert.Equal("Folders[0].Folders[0].Folders[0].Name", Assert.Single(result.Error!.Details!.Keys));
    }

    [Fact]
    public async Task A_getter_that_throws_is_reported_in_the_validation_error()
    {
        CatgaResult<Unit> result = await Validate(new Period(DateOnly.MaxValue));

        Assert.Equal(CatgaErrorCodes.Invalid, result.Error?.Code);
        Assert.Equal(
            "The value cannot be read (ArgumentOutOfRangeException).", Assert.Single(result.Error!.Details!["Last"]));
    }

    [Fact]
    public async Task A_getter_without_rules_may_throw()
    {
        CatgaResult<Unit> result = await Validate(new Draft("title"));

        Assert.True(result.IsSuccess);
    }

    [Fact]
    public async Task Each_object_is_read_once_however_many_others_contain_it()
    {
        Counted[] level = [new Counted([]), new Counted([])];
        List<Counted> all = [.. level];
        for (int depth = 0; depth < 100; depth++)
        {
            level = [new Counted(level), new Counted(level)];
            all.AddRange(level);
        }

        CatgaResult<Unit> result = await Validate(new Counted(level));

        Assert.True(result.IsSuccess);
        Assert.All(all, each => Assert.Equal(1, each.Reads));
    }

    [Theory]
    [InlineData(500, true)]
    [InlineData(501, false)]
    [InlineData(100_000, false)]
    public async Task A_request_can_be_500_levels_deep(int levels, bool isValid)
    {
        Link? first = null;
        for (int level = 0; level <= levels; level++)
            first = new Link(first);

        CatgaResult<Unit> result = await Validate(first!);

        Assert.Equal(isValid, result.IsSuccess);
        if (!isValid)
            Assert.Equal(["The value is nested more than 500 levels deep."], result.Error!.Details!.Values.Single());
    }

    private static async Task<CatgaResult<Unit>> Validate<TRequest>(TRequest request) =>
        await new ValidationBehavior<TRequest, Unit>().HandleAsync(
            request, new DelegateNext<TRequest, Unit>(_ => Unit.Value), TestContext.Current.CancellationToken);

    private sealed record Parcel(object Content);

    private interface IItem;

    private record Item;

    private sealed record Gift([Required] string Text) : Item;

    private sealed record Line([Range(1, 100)] int Quantity) : IItem
    {
        public override string ToString() => "Line";
    }

    private sealed class Basket : List<Line>
    {
        [Required]
        public string Owner { get; init; } = "Ada";
    }

    private sealed record Booking(Days Days, Area Area);

    private sealed record Days([Range(1, 1)] int First)
    {
        public Days Next => new(First + 1);

        public Days Previous => new(First - 1);

        public IEnumerable<Days> Following
        {
            get
            {
                for (Days day = Next; ; day = day.Next)
                    yield return day;
            }
        }
    }

    private readonly record struct Area([Range(1, 1)] int Size)
    {
        public Area Half => new(Size / 2);

        public Area Twice => new(Size * 2);
    }

    private sealed record Sum(int First, int Second)
    {
        public Line Total => new(First + Second);

        public IEnumerable<Line> Both => [new(Second), new(First)];
    }

    private sealed class Folder(string name, params Folder[] folders)
    {
        [Required]
        public string Name => name;

        public IReadOnlyList<Folder> Folders => folders.AsReadOnly();
    }

    private sealed record Period(DateOnly First)
    {
        [Required]
        public object Last => First.AddDays(1);
    }

    private sealed record Draft([Required] string Title)
    {
        public IFormattable Author => throw new InvalidOperationException("Nobody has signed this.");
    }

    private sealed record Counted(Counted[] Others)
    {
        internal int Reads { get; private set; }

        [Range(0, int.MaxValue)]
        public int Size => ++Reads;
    }

    private sealed class Link(Link? next)
    {
        public Link? Next { get; } = next;

        [Range(1, 1)]
        public int Number { get; } = 1;
    }
}
