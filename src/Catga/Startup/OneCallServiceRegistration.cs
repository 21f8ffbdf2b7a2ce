namespace Catga.Startup;

/// <summary>
/// Registered if one call has set up the whole service. Such a service fails at startup for mistakes that are only
/// warnings in other applications, which may have been written before the check existed.
/// </summary>
/// <param name="Call">The call, such as <c>WithDatabase</c>.</param>
internal sealed record OneCallServiceRegistration(string Call);
