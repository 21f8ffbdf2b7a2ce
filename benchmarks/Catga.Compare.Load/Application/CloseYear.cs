using Catga.Jobs;

namespace Catga.Compare.Load.Application;

/// <summary>A scheduled job, so that an idle replica has one to wait for.</summary>
internal sealed record CloseYear : ICommand;

[Schedule("0 3 31 12 *")]
internal sealed class CloseYearHandler : IRequestHandler<CloseYear>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(CloseYear request, CancellationToken cancellationToken) =>
        new(CatgaResult.Success());
}
