namespace Catga.Startup;

/// <summary>Checks one part of the setup for mistakes at startup, before the application does any work.</summary>
internal interface IStartupCheck
{
    ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken);
}
