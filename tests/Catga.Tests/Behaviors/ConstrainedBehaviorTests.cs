using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Behaviors;

/// <summary>
/// All behaviors are declared on the assembly. Each request gets those whose constraints it satisfies.
/// </summary>
public sealed class ConstrainedBehaviorTests : IDisposable
{
    private readonly ServiceProvider _services = TestServiceProviders.Build();

    [Fact]
    public async Task A_struct_command_gets_the_behaviors_for_structs_commands_and_comparable_responses()
    {
        Assert.Equal(7, (await _services.Mediator().SendAsync<ConstrainedStruct, int>(new(7))).Value);

        Assert.Equal(
            ["struct", "unmanaged", "command", "not null answer", "comparable answer", "that struct"], Entered());
    }

    [Fact]
    public async Task A_struct_that_holds_a_reference_is_not_unmanaged()
    {
        _ = await _services.Mediator().SendAsync<StructWithText, Unit>(new("a"));

        Assert.Equal(["struct", "not null answer"], Entered());
    }

    [Fact]
    public async Task A_query_gets_the_behaviors_for_queries_and_list_responses_and_its_own_one()
    {
        _ = await _services.Mediator().SendAsync(new ConstrainedQuery());

        Assert.Equal(["class", "new()", "query", "list", "class answer", "not null answer", "that query"], Entered());
    }

    [Fact]
    public async Task The_new_constraint_excludes_a_command_with_constructor_parameters()
    {
        _ = await _services.Mediator().SendAsync(new ConstrainedCommand("a"));

        Assert.Equal(["class", "command", "array", "class answer", "not null answer"], Entered());
    }

    [Fact]
    public async Task The_new_constraint_excludes_a_command_with_required_members()
    {
        Assert.Equal("a", (await _services.Mediator().SendAsync(new WithRequiredName { Name = "a" })).Value);

        Assert.DoesNotContain("new()", Entered());
    }

    [Fact]
    public async Task A_nullable_response_excludes_no_behavior()
    {
        _ = await _services.Mediator().SendAsync(new WithRequiredName { Name = "a" });

        Assert.Equal(["class", "class answer", "not null answer"], Entered());
    }

    public void Dispose() => _services.Dispose();

    private IEnumerable<string> Entered() =>
        _services.CallLog().Where(line => line.StartsWith('>')).Select(line => line[2..]);
}
