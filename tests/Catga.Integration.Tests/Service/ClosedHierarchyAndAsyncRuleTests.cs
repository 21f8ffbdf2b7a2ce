using System.ComponentModel.DataAnnotations;
using System.Runtime.CompilerServices;
using Catga.Cluster;
using Catga.Integration.Tests.Applications.Desks;
using Catga.Service;
using static Catga.Integration.Tests.Applications.Desks.Works;

namespace Catga.Integration.Tests.Service;

/// <summary>A command has a member of a closed hierarchy, and an asynchronous rule that queries the database.</summary>
[HandlersOf(typeof(Works))]
public sealed class ClosedHierarchyAndAsyncRuleTests : ApplicationTest
{
    [Fact]
    public async Task The_command_arrives_whole_and_is_validated_on_every_node()
    {
        string database = NewSqlite();
        WebApplication leader = await LaunchNodeAsync();
        await leader.Services.GetRequiredService<IClusterCoordinator>().WaitForLeadershipAsync();
        WebApplication follower = await LaunchNodeAsync();

        foreach ((WebApplication node, string name) in ((WebApplication, string)[])[(leader, "a"), (follower, "b")])
        {
            Draw first = new(Guid.NewGuid(), new Circle(name));
            Assert.Equal(first.Shape, (await SendAsync(node, first)).GetValueOrThrow());
            Assert.Equal(first.Shape, (await SendAsync(node, first)).GetValueOrThrow());
            Assert.Equal(CatgaErrorCodes.Invalid, (await SendAsync(node, first with { MessageId = Guid.NewGuid() })).Error?.Code);
        }

        await follower.EndedAsync(await follower.Jobs().EnqueueAsync(new Draw(Guid.NewGuid(), new Square("c"))).OkAsync());
        Assert.Equal(["Circle a", "Circle b", "Square c"], await leader.RowsAsync());

        Task<CatgaResult<Shape>> SendAsync(WebApplication node, Draw draw) => InScopeAsync(node, (ISender sender) => sender.SendAsync(draw).AsTask());

        Task<WebApplication> LaunchNodeAsync()
        {
            WebApplicationBuilder builder = CreateNodeBuilder();
            builder.Services.AddDesk(database).AddCatga().WithDatabase<Desk>();
            return StartAsync<Desk>(builder.Build());
        }
    }

    internal closed record Shape(string Name);

    internal sealed record Circle(string Name) : Shape(Name);

    internal sealed record Square(string Name) : Shape(Name);

    internal sealed record Draw(Guid MessageId, Shape Shape) : ICommand<Shape>, IIdentified, IAsyncValidatableObject
    {
        public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) => [];

        public async IAsyncEnumerable<ValidationResult> ValidateAsync(
            ValidationContext validationContext, [EnumeratorCancellation] CancellationToken cancellationToken = default)
        {
            string text = Describe();
            if (await validationContext.GetRequiredService<Desk>().Set<Row>().AnyAsync(row => row.Text == text, cancellationToken))
                yield return new("The shape exists.");
        }

        internal string Describe() => $"{Shape.GetType().Name} {Shape.Name}";
    }

    [ForwardToLeader]
    internal sealed class DrawHandler(Desk desk) : IRequestHandler<Draw, Shape>
    {
        public ValueTask<CatgaResult<Shape>> HandleAsync(Draw request, CancellationToken cancellationToken)
        {
            desk.Write(request.Describe());
            return new(request.Shape);
        }
    }
}
