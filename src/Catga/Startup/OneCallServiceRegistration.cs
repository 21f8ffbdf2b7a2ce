namespace Catga.Startup;

/// <summary>Registered if one call has set up the whole service, so that handlers need no attributes.</summary>
/// <param name="Call">The call, such as <c>WithDatabase</c>.</param>
internal sealed record OneCallServiceRegistration(string Call);
