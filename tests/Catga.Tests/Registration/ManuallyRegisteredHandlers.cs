using System.Runtime.CompilerServices;

namespace Catga.Tests.Registration;

/// <summary>Generic handlers, for which the generator cannot write chains.</summary>
internal sealed record Load<T>(T Sample) : IRequest<T>;

[NotRegistered]
internal sealed class LoadHandler<T> : IRequestHandler<Load<T>, T>
{
    public ValueTask<CatgaResult<T>> HandleAsync(Load<T> request, CancellationToken cancellationToken) =>
        new(CatgaResult.Success(request.Sample));
}

internal sealed record Repeat<T>(T Sample, int Times) : IStreamRequest<T>;

[NotRegistered]
internal sealed class RepeatHandler<T>(CallLog callLog) : IStreamRequestHandler<Repeat<T>, T>
{
    public async IAsyncEnumerable<T> HandleAsync(
        Repeat<T> request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        callLog.Note("repeat");
        for (int number = 0; number < request.Times; number++)
        {
            await Task.Yield();
            yield return request.Sample;
        }
    }
}

internal sealed record Saved<T>(T Saving) : INotification;

[NotRegistered]
internal sealed class SavedHandler<T>(CallLog callLog) : INotificationHandler<Saved<T>>
{
    public ValueTask HandleAsync(Saved<T> notification, CancellationToken cancellationToken)
    {
        callLog.Note($"saved {notification.Saving}");
        return default;
    }
}

/// <summary>A request whose handler is registered as an interface that Catga does not use.</summary>
internal sealed record Misplaced : IRequest;

[NotRegistered]
internal sealed class MisplacedHandler : IRequestHandler<Misplaced>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Misplaced request, CancellationToken cancellationToken) =>
        new(CatgaResult.Success());
}

internal sealed record Orphan : IRequest<int>;

internal sealed record OrphanStream : IStreamRequest<int>;

internal readonly record struct OrphanStruct : IRequest<int>;
