using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Load.Queues;

/// <summary>What the behaviors of each library do. Wolverine compiles code that uses it, so it is public.</summary>
public sealed partial class CommandChecks(ILogger<CommandChecks> logger)
{
    private static readonly ValidationAttribute[] Rules = [new RequiredAttribute(), new RangeAttribute(0, 100_000_000)];

    public static void Validate(int number) => Validator.ValidateValue(number, new(number), Rules);

    [LoggerMessage(LogLevel.Information, "Handled the command {Number}")]
    public partial void LogHandled(int number);
}
