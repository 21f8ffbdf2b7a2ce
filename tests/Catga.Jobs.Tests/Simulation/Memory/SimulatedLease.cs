using System.Diagnostics.CodeAnalysis;
using Catga.Background;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Memory;

/// <summary>A lease that expires after ten seconds without contact. Its holder finds out a little later.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The holder disposes its permit.")]
internal sealed class SimulatedLease(SimulationContext world, string work)
{
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(10);

    private Permit? _held;
    private long _token;

    internal async ValueTask<Permit?> TakeAsync(SimulatedProcess replica, CancellationToken cancellationToken)
    {
        if (_held?.Holder is { IsSilent: true } holder && world.Time.Now - holder.SilentSince > Length)
            Revoke();
        if (_held is not null || replica.IsSilent)
        {
            await replica.WaitAsync(Length / 5, cancellationToken);
            return null;
        }

        world.Note($"{replica} gets the {work}");
        return _held = new(this, replica, new(++_token));
    }

    internal void Revoke()
    {
        world.Note($"The lease of the {work} ends");
        _held?.Lost.CancelAfter(world.UpTo(3));
        _held = null;
    }

    internal sealed class Permit(SimulatedLease lease, SimulatedProcess holder, FencingToken token) : IExclusiveWorkPermit
    {
        public CancellationToken Ending => Lost.Token;

        internal CancellationTokenSource Lost { get; } = new(Timeout.InfiniteTimeSpan, holder.Clock);

        internal SimulatedProcess Holder => holder;

        internal FencingToken Token => token;

        public ValueTask DisposeAsync()
        {
            if (lease._held == this)
                lease._held = null;
            Lost.Dispose();
            return default;
        }
    }
}
