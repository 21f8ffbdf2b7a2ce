using Catga;
using Catga.Jobs;

namespace Rollout;

/// <summary>Writes its effect, and can then wait for something before the commit.</summary>
internal abstract class SaleHandler(SalesContext sales, string step, Func<CancellationToken, Task>? wait = null)
    : INotificationHandler<Sold>
{
    public async ValueTask HandleAsync(Sold notification, CancellationToken cancellationToken)
    {
        await sales.SaveAsync(step, notification.Sale, cancellationToken);
        await (wait?.Invoke(cancellationToken) ?? Task.CompletedTask);
    }

    protected static Func<CancellationToken, Task> Lasting(TimeSpan duration) => async cancellationToken =>
    {
        using PeriodicTimer work = new(duration);
        await work.WaitForNextTickAsync(cancellationToken);
    };
}

[NotRegistered]
internal sealed class Bill(SalesContext sales) : SaleHandler(sales, "billed");

[NotRegistered]
[HandlerName("invoice", FormerNames = ["Rollout.Bill"])]
internal sealed class Invoice(SalesContext sales) : SaleHandler(sales, "billed");

[NotRegistered]
internal sealed class Pack(SalesContext sales) : SaleHandler(sales, "packed");

[NotRegistered]
[HandlerName("wrap", FormerNames = ["Rollout.Pack"])]
internal sealed class Wrap(SalesContext sales) : SaleHandler(sales, "packed");

[NotRegistered]
internal sealed class Tally(SalesContext sales) : SaleHandler(sales, "tallied");

[NotRegistered]
[Background(Queue = "mails")]
internal sealed class Mail(SalesContext sales) : SaleHandler(sales, "mailed");

[NotRegistered]
internal sealed class Fax(SalesContext sales) : SaleHandler(sales, "faxed");

[NotRegistered]
internal sealed class Score(SalesContext sales) : SaleHandler(sales, "scored");

[NotRegistered]
[Background]
internal sealed class Print(SalesContext sales)
    : SaleHandler(sales, "printed", Lasting(TimeSpan.FromMilliseconds(100)));

[NotRegistered]
[Background]
internal sealed class Render(SalesContext sales)
    : SaleHandler(sales, "rendered", Lasting(TimeSpan.FromSeconds(40)));

[NotRegistered]
internal sealed class Ask(SalesContext sales, SlowApi api) : SaleHandler(sales, "asked", api.CallAsync);

[NotRegistered]
[Background]
internal sealed class AskLater(SalesContext sales, SlowApi api) : SaleHandler(sales, "asked", api.CallAsync);
