using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Catga.Telemetry;

/// <summary>Applies <c>Catga:CreatesLogScopes</c>, and knows which log scope the current code is in.</summary>
internal sealed class WorkLogScopes(IOptions<CatgaOptions>? options = null, IConfiguration? configuration = null)
{
    private readonly AsyncLocal<WorkLogScope?> _innermost = new();

    internal bool AreEnabled { get; } =
        bool.TryParse(configuration?[$"Catga:{nameof(CatgaOptions.CreatesLogScopes)}"], out bool choice)
            ? choice
            : options?.Value.CreatesLogScopes ?? true;

    internal WorkLogScope? Innermost { get => _innermost.Value; set => _innermost.Value = value; }
}
