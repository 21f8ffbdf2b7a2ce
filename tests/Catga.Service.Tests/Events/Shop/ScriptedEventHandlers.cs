namespace Catga.Service.Tests.Events.Shop;

[FromBus]
[MessageName(Name)]
internal sealed record Placed(int OrderId) : INotification
{
    internal const string Name = "shop.placed";
}

[FromBus]
[MessageName(Name)]
internal sealed record Billed(int OrderId) : INotification
{
    internal const string Name = "shop.billed";
}

/// <summary>One call of a handler.</summary>
/// <param name="Handler">The name of its class.</param>
/// <param name="Message">The message.</param>
/// <param name="Scope">Its services.</param>
/// <param name="Cancelled">Its token.</param>
internal sealed record Call(string Handler, object Message, IServiceProvider Scope, CancellationToken Cancelled)
{
    /// <summary>The number of calls to this handler, including this one.</summary>
    internal int Count => Get<EventTestApplication>().CallLog.Count(entry => entry == Handler);

    internal T Get<T>()
        where T : notnull => Scope.GetRequiredService<T>();

    /// <summary>Adds a row with the name of the handler, and does not save it.</summary>
    internal void AddNote() => Get<ShopContext>().Add(new Note(Guid.NewGuid(), Handler));

    internal Task SaveAsync() => Get<ShopContext>().SaveChangesAsync(Cancelled);

    internal void FailIf(bool fails)
    {
        if (fails)
            throw new InvalidOperationException("The warehouse is busy.");
    }
}

/// <summary>Writes its name to the journal, and runs the test's script.</summary>
internal abstract class Scripted<TEvent>(IServiceProvider scope) : INotificationHandler<TEvent>
    where TEvent : INotification
{
    public async ValueTask HandleAsync(TEvent notification, CancellationToken cancellationToken)
    {
        string name = GetType().Name.Split('`')[0];
        EventTestApplication app = scope.GetRequiredService<EventTestApplication>();
        app.CallLog.Enqueue(name);
        await app.Script(new(name, notification, scope, cancellationToken));
    }
}

internal sealed class First<TEvent>(IServiceProvider scope) : Scripted<TEvent>(scope)
    where TEvent : INotification;

internal sealed class Second<TEvent>(IServiceProvider scope) : Scripted<TEvent>(scope)
    where TEvent : INotification;

[Transactional]
internal sealed class InTransaction<TEvent>(IServiceProvider scope) : Scripted<TEvent>(scope)
    where TEvent : INotification;
