// Tests that replace the mediator.
using MediatR;
using Moq;
using NSubstitute;
using NSubstitute.ExceptionExtensions;

public static class Program
{
    public static async Task RunAsync(List<string> journal)
    {
        Mock<IMediator> mock = new();
        mock.Setup(each => each.Send(It.Is<Find>(find => find.Id == 1), default)).ReturnsAsync("one");
        mock.Setup(each => each.Send(It.Is<Find>(find => find.Id == 2), default)).ReturnsAsync((string?)null);
        mock.Setup(each => each.Send(It.Is<Find>(find => find.Id == 3), default)).Returns(Task.FromResult<string?>("three"));
        mock.Setup(each => each.Send(It.Is<Find>(find => find.Id == 4), default)).ThrowsAsync(new TimeoutException());
        mock.Setup(each => each.Send(It.Is<Find>(find => find.Id == 5), default)).ReturnsAsync(() => "five");
        mock.Setup(each => each.Send(It.IsAny<Close>(), It.IsAny<CancellationToken>())).Returns(Task.CompletedTask);
        await UseAsync(mock.Object, journal);
        mock.Verify(each => each.Send(It.IsAny<Close>(), default), Times.Once);
        mock.Verify(each => each.Publish(It.IsAny<Closed>(), default), Times.Once);

        IMediator substitute = Substitute.For<IMediator>();
        substitute.Send(new Find(1)).Returns("one");
        substitute.Send(new Find(2)).Returns((string?)null);
        substitute.Send(new Find(3)).Returns(Task.FromResult<string?>("three"));
        substitute.Send(new Find(4)).ThrowsAsync(new TimeoutException());
        substitute.Send(new Find(5)).Returns(call => $"five {call.Args().Length}");
        substitute.Send(Arg.Any<Close>()).Returns(Task.CompletedTask);
        await UseAsync(substitute, journal);
        await substitute.Received(1).Send(Arg.Any<Close>());
        await substitute.Received().Publish(new Closed());
        await substitute.DidNotReceive().Send(new Find(6));
    }

    private static async Task UseAsync(IMediator mediator, List<string> journal)
    {
        for (int id = 1; id <= 5; id++)
        {
            try
            {
                journal.Add(await mediator.Send(new Find(id)) ?? "null");
            }
            catch (TimeoutException)
            {
                journal.Add("late");
            }
        }

        await mediator.Send(new Close());
        await mediator.Publish(new Closed());
    }
}

public record Find(int Id) : IRequest<string?>;

public record Close : IRequest;

public record Closed : INotification;
