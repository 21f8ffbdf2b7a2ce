// Catga recognizes the behaviors of an application by their namespace, which must not begin with "Catga".
#pragma warning disable IDE0130, IDE0161
namespace Reports
#pragma warning restore IDE0130, IDE0161
{
    internal sealed class OwnBehavior<TRequest> : Catga.IPipelineBehavior<TRequest, string>
    {
        public ValueTask<Catga.CatgaResult<string>> HandleAsync<TNext>(TRequest request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, Catga.INext<TRequest, string> => next.InvokeAsync(request, cancellationToken);
    }
}
