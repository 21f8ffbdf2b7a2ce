using Catga;
using Microsoft.Extensions.Configuration;

namespace Agenda;

/// <summary>Writes a note. With the setting <c>HasTrouble</c>, it runs until the process ends instead.</summary>
public sealed record Ponder(string Text) : ICommand<string>;

internal sealed class PonderHandler(ISender sender, IConfiguration settings) : IRequestHandler<Ponder, string>
{
    public async ValueTask<CatgaResult<string>> HandleAsync(Ponder request, CancellationToken cancellationToken)
    {
        if (settings.GetValue<bool>("HasTrouble"))
            await Task.Delay(Timeout.Infinite, cancellationToken);
        return await sender.SendAsync(new WriteNote(request.Text), cancellationToken);
    }
}
