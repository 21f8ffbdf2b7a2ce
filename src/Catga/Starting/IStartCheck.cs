namespace Catga.Starting;

/// <summary>Looks for mistakes in one part of the setup, before the application does any work.</summary>
internal interface IStartCheck
{
    ValueTask CheckAsync(StartReport report, CancellationToken cancellationToken);
}
