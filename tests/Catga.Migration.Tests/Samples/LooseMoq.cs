// Moq tests that rely on default values and callbacks.
using MediatR;
using Moq;

public static class Program
{
    public static async Task RunAsync(List<string> journal)
    {
        var mock = new Mock<IMediator>(); // This comment stays.
        await mock.Object.Send(new Charge(1));
        journal.Add($"{await mock.Object.Send(new Count())} {await mock.Object.Send(new Name()) ?? "null"}");
        mock.Verify(each => each.Send(It.Is<Charge>(charge => charge.Amount == 1), default), Times.Once);
        mock.Verify(each => each.Send(It.IsAny<Count>(), default));
        mock.Verify(each => each.Send(It.IsAny<Name>(), default));

        Charge? sent = null;
        mock.Setup(each => each.Send(new Charge(2), default)).Callback<Charge, CancellationToken>((charge, _) => sent = charge);
        mock.Setup(each => each.Send(new Charge(3), default))
            .Callback((Charge charge, CancellationToken _) => journal.Add($"called {charge.Amount}")).Returns(Task.FromResult(Unit.Value));
        mock.Setup(each => each.Send(new Charge(4), default)).Returns<Charge, CancellationToken>((charge, _) =>
        {
            journal.Add($"returned {charge.Amount}");
            return Task.CompletedTask;
        });
        mock.Setup(each => each.Send(new Charge(5), default)).Callback<IRequest, CancellationToken>((it, _) => journal.Add($"{it}"));
        mock.SetupSequence(each => each.Send(new Charge(6), default)).PassAsync().ThrowsAsync(new TimeoutException());
        mock.Setup(each => each.Send(new Charge(7), default)).ThrowsAsync(new TimeoutException());
        foreach (int amount in new[] { 2, 3, 4, 5, 6, 6, 7 })
        {
            try
            {
                await mock.Object.Send(new Charge(amount));
            }
            catch (TimeoutException)
            {
                journal.Add($"late {amount}");
            }
        }

        mock.Setup(each => each.Send(new Count(), default).Result).Returns(8);
        mock.Setup(each => each.Send(new Name(), default)).ReturnsAsync((IRequest<string> name, CancellationToken _) => { return $"{name}"; });
        mock.Setup(each => each.Send(new Age(), default)).ReturnsAsync<IMediator, TimeSpan>(TimeSpan.FromDays(1));
        journal.Add($"{sent} {await mock.Object.Send(new Count())} {await mock.Object.Send(new Name())} {await mock.Object.Send(new Age())}");

        Mock<ISender> shared = new MockRepository(MockBehavior.Loose).Create<ISender>();
        shared.Setup(each => each.Send(new Charge(1), default)).Callback(() => journal.Add("shared"));
        shared.Setup(each => each.Send(new Charge(2), default)).Verifiable();
        await shared.Object.Send(new Charge(2));
        await shared.Object.Send(new Charge(1));
        shared.Verify(each => each.Send(new Charge(1), default));

        await new WithoutConstructor().RunAsync();
        await new WithConstructor().RunAsync();
    }
}

public class WithoutConstructor
{
    private readonly Mock<ISender> _sender = new();

    public Task RunAsync() => _sender.Object.Send(new Charge(1));
}

public class WithConstructor
{
    private readonly Mock<ISender> _first = new();
    private readonly Mock<ISender> _second;

    public WithConstructor()
    {
        _second = new Mock<ISender>();
    }

    public Task RunAsync() => Task.WhenAll(_first.Object.Send(new Charge(1)), _second.Object.Send(new Charge(1)));
}

public record Charge(int Amount) : IRequest;

public record Count : IRequest<int>;

public record Name : IRequest<string>;

public record Age : IRequest<TimeSpan>;
