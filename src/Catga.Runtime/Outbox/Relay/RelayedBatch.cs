using System.Runtime.InteropServices;

namespace Catga.Outbox;

/// <summary>
/// The number of messages in a claimed batch, by outcome. Claimed messages that are not counted under any outcome are
/// returned by the next claim.
/// </summary>
/// <param name="Claimed">The number of claimed messages; zero when none was due.</param>
/// <param name="Published">The number of messages that were published and removed from the store.</param>
/// <param name="Retrying">The number of messages that failed and wait for another attempt.</param>
/// <param name="Dead">The number of messages that became dead letters.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct RelayedBatch(int Claimed, int Published, int Retrying, int Dead);
