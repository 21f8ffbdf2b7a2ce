using Catga;
using Microsoft.Extensions.Configuration;

namespace Depot;

/// <summary>With the setting <c>HasTrouble</c>, the text of a message decides how its handler fails.</summary>
internal sealed class Trouble(IConfiguration settings)
{
    internal Task CauseAsync(string text, CancellationToken cancellationToken) => text switch
    {
        _ when !settings.GetValue<bool>("HasTrouble") => Task.CompletedTask,
        "fails" => throw new IOException("The gate is closed."),
        "fails-for-good" => throw new CatgaException(CatgaError.Permanent("The shelf is empty.")),
        "hangs" => Task.Delay(Timeout.Infinite, cancellationToken),
        _ => Task.CompletedTask,
    };
}
