using Catga.Owners.Load.Node;
using Orleans.Runtime.Placement;

namespace Catga.Owners.Silo;

/// <summary>A silo with the default placement, grain directory and timeouts.</summary>
internal sealed class OrleansLibrary(IGrainFactory grains, IClusterMembershipService membership, ILocalSiloDetails silo)
    : IOwnerLibrary
{
    private const int Silos = 3;

    public NodeReadiness Status => new(
        membership.CurrentSnapshot.Members.Values.Count(member => member.Status == SiloStatus.Active) == Silos,
        IsLeader: false);

    public async Task<HeldKey> AcquireAsync(string key, bool mustBeLocal)
    {
        if (mustBeLocal)
            RequestContext.Set(IPlacementDirector.PlacementHintKey, silo.SiloAddress);
        IIdleGrain grain = grains.GetGrain<IIdleGrain>(key);
        await grain.GetProcessIdAsync();
        return new(grain.DeactivateAsync, CancellationToken.None);
    }

    public async ValueTask<int?> CallAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            return await grains.GetGrain<IIdleGrain>(key).GetProcessIdAsync();
        }
        catch (Exception failure) when (failure is OrleansException or TimeoutException)
        {
            return null;
        }
    }

    public Task<int> CountFencesAsync(CancellationToken cancellationToken) => Task.FromResult(0);
}
