using System.Collections.Concurrent;

namespace Catga.Jobs.Tests;

/// <summary>Records what the handlers did.</summary>
public sealed class HandlerCallRecorder
{
    private readonly ConcurrentQueue<string> _lines = new();

    public bool HasPaper { get; set; }

    public TaskCompletionSource Release { get; } = new();

    public void Add(string line) => _lines.Enqueue(line);

    public int Count(string line) => _lines.Count(other => other == line);
}

[MessageName("shop.close_day")]
public sealed record CloseDay : ICommand;

[Schedule("0 3 * * *", TimeZone = "Europe/Berlin")]
public sealed class CloseDayHandler(HandlerCallRecorder callLog) : IRequestHandler<CloseDay, Unit>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(CloseDay request, CancellationToken cancellationToken)
    {
        callLog.Add("close day");
        return new(Unit.Value);
    }
}

[MessageName("shop.remind")]
public sealed record Remind(string Name) : ICommand<string>;

public sealed class RemindHandler(HandlerCallRecorder callLog) : IRequestHandler<Remind, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Remind request, CancellationToken cancellationToken)
    {
        callLog.Add($"remind {request.Name}");
        return new(request.Name);
    }
}

public sealed record Print(string Text) : ICommand;

public sealed class PrintHandler(HandlerCallRecorder callLog) : IRequestHandler<Print, Unit>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Print request, CancellationToken cancellationToken)
    {
        callLog.Add($"print {request.Text}");
        return callLog.HasPaper ? new(Unit.Value) : throw new InvalidOperationException("The tray is empty.");
    }
}

public sealed record Wait : ICommand;

public sealed class WaitHandler(HandlerCallRecorder callLog) : IRequestHandler<Wait, Unit>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Wait request, CancellationToken cancellationToken)
    {
        callLog.Add("wait");
        await callLog.Release.Task.WaitAsync(cancellationToken);
        return Unit.Value;
    }
}

internal static class CallLogRegistration
{
    internal static IServiceCollection AddCallLogHandlers(this IServiceCollection services) => services
        .AddRequestHandler<CloseDay, Unit, CloseDayHandler>()
        .AddRequestHandler<Remind, string, RemindHandler>()
        .AddRequestHandler<Print, Unit, PrintHandler>()
        .AddRequestHandler<Wait, Unit, WaitHandler>();
}
