using Catga;

namespace Depot;

/// <summary>A command whose handler has no attribute. If it is delayed, it is in no queue.</summary>
internal sealed record AddEffect(string Step, string Text) : ICommand;

internal sealed class AddEffectHandler(IEffects effects) : IRequestHandler<AddEffect>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(AddEffect request, CancellationToken cancellationToken)
    {
        effects.Add(request.Step, request.Text);
        return new(Unit.Value);
    }
}
