using Catga.Startup;

namespace Catga.AspNetCore.Binding;

/// <summary>Accepts or rejects values that can be parsed, but perhaps not as the client intended.</summary>
internal sealed class AmbiguousValuePolicy(IServiceProvider services)
{
    private readonly WarningDeduplicator _warnings = new();
    private readonly ILogger _logger = services.GetRequiredService<ILogger<AmbiguousValuePolicy>>();

    private readonly bool? _areRefused =
        services.GetRequiredService<IOptions<CatgaHttpOptions>>().Value.RefusesAmbiguousValues
        ?? (services.GetService<CoreDefaults>() is { RefusesAmbiguousValues: true } ? true : null);

    private WarningFilter Filter => field ??= new(services);

    /// <summary>Whether a value is accepted. If the application has not configured this, it is logged once.</summary>
    /// <param name="member">The member that the value is for.</param>
    /// <param name="ambiguity">How likely a mistake is.</param>
    /// <param name="what">Describes the value, without any client input.</param>
    internal bool Accepts(RequestMember member, Ambiguity ambiguity, string what)
    {
        if (ambiguity == Ambiguity.None)
            return true;
        if (_areRefused is { } areRefused)
            return !areRefused;

        bool accepts = ambiguity == Ambiguity.Slight;
        if (_warnings.IsNew((member, ambiguity)))
            BindingLog.Ambiguous(_logger, what, member.Name, member.Owner.Name, accepts ? "accepted" : "not accepted");
        return accepts;
    }

    /// <summary>Whether a duration such as <c>5</c> is accepted as days. If so, it is logged once.</summary>
    internal bool AcceptsNumberOfDays(RequestMember member)
    {
        if (Filter.IsError(WarningCode.DurationWithoutUnit))
            return false;

        services.GetService<RuntimeWarnings>()?.Warn(
            WarningCode.DurationWithoutUnit,
            $"A client sent a number without a unit for the member {member.Name} of {TypeNames.Of(member.Owner)}, and "
            + "Catga read it as days. Clients should send hh:mm:ss or days.hh:mm:ss, such as 00:05:00 for five "
            + "minutes. To reject such numbers with 400, add this code to Catga:WarningsAsErrors.");
        return true;
    }
}

/// <summary>How likely it is that a value is parsed differently than the client intended.</summary>
internal enum Ambiguity
{
    None,

    /// <summary>Correct clients send such values, for example <c>02/03/2026</c> for February 3.</summary>
    Slight,

    /// <summary>The value would most likely be changed or lost, for example <c>1,5</c>, which becomes 15.</summary>
    Strong,
}
