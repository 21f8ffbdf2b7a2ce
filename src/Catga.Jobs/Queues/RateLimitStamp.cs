using System.Globalization;

namespace Catga.Jobs.Queues;

/// <summary>The value in a queue's version record that changes with each claim under a rate limit.</summary>
/// <remarks>Earlier releases read every record as run progress, so the stamp uses an ID that no run has.</remarks>
internal static class RateLimitStamp
{
    internal static CoordinationRecord Renew(CoordinationRecord queueVersion) => queueVersion with
    {
        Progress = CoordinationRecordExtensions.Write(
            new() { [Guid.Empty] = new(0, (queueVersion.Version + 1).ToString(CultureInfo.InvariantCulture)) }),
    };
}
