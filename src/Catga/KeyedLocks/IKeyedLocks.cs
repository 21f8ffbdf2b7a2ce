using Catga.Dispatch;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.KeyedLocks;

/// <summary>Runs handlers one at a time for each key.</summary>
internal interface IKeyedLocks
{
    static IKeyedLocks Of(IServiceProvider services) =>
        services.GetService<IKeyedLocks>() ?? throw new InvalidOperationException(
            $"A handler has [OneAtATime], which needs transactions. Call {RequiresRegistrationAttribute.AnyStore}.");

    /// <summary>Runs work while holding the lock for its key.</summary>
    /// <param name="reader">Reads the key.</param>
    /// <param name="message">The message that contains the key.</param>
    /// <param name="messageType">The type of the message, whose transaction has to lock the key.</param>
    /// <param name="work">Runs the transaction.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    ValueTask<CatgaResult<T>> RunAsync<T>(
        LockKeyReader reader,
        object message,
        Type messageType,
        Func<CancellationToken, ValueTask<CatgaResult<T>>> work,
        CancellationToken cancellationToken);
}
