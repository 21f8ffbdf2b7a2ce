namespace Catga.Starting;

/// <summary>
/// Is registered if one call has set up the whole service. Such a service is refused for mistakes of which other
/// programs are only warned, because those may have been written before the check existed.
/// </summary>
/// <param name="Call">The call, such as <c>WithDatabase</c>.</param>
internal sealed record ServiceSetup(string Call);
