using System.Reflection;
using FilterFactory = System.Func<
    Microsoft.AspNetCore.Http.EndpointFilterFactoryContext, Microsoft.AspNetCore.Http.EndpointFilterDelegate,
    Microsoft.AspNetCore.Http.EndpointFilterDelegate>;

namespace Catga.AspNetCore;

/// <summary>
/// Completes an endpoint after all its groups, conventions and filters are known. ASP.NET Core would give the filters
/// only the HTTP context. Here, they get the request.
/// </summary>
internal sealed class DeferredConventions : IEndpointConventionBuilder
{
    private readonly IEndpointConventionBuilder _endpoint;
    private readonly List<Action<EndpointBuilder>> _conventions = [];
    private bool _isBuilt;

    /// <summary>
    /// Intercepts the conventions of an endpoint. <paramref name="complete"/> gets the endpoint, the metadata that is
    /// not from its groups, and its filters. It returns the metadata to add.
    /// </summary>
    internal DeferredConventions(
        IEndpointConventionBuilder endpoint,
        MethodInfo handler,
        Func<RouteEndpointBuilder, object[], IReadOnlyList<FilterFactory>, IEnumerable<object>> complete)
    {
        _endpoint = endpoint;
        endpoint.Add(builder =>
        {
            _isBuilt = true;
            Place place = new();
            builder.Metadata.Insert(0, handler);
            builder.Metadata.Add(place);
            _conventions.ForEach(convention => convention(builder));
            place.Filters = [.. builder.FilterFactories];
            builder.FilterFactories.Clear();
        });
        endpoint.Finally(builder =>
        {
            // The filters that are there now were added by ASP.NET Core itself. They run first, as in other endpoints.
            Place place = builder.Metadata.OfType<Place>().Single();
            int index = builder.Metadata.IndexOf(place);
            object[] own = [.. builder.Metadata.Skip(index + 1)];
            IEnumerable<object> metadata =
                complete((RouteEndpointBuilder)builder, own, [.. builder.FilterFactories, .. place.Filters]);

            // Metadata that the application has added to this endpoint comes later, and therefore wins.
            builder.Metadata.RemoveAt(index);
            foreach (object each in metadata)
                builder.Metadata.Insert(index++, each);
        });
    }

    public void Add(Action<EndpointBuilder> convention)
    {
        // ASP.NET Core rejects conventions that are added too late, so let it throw.
        if (_isBuilt)
            _endpoint.Add(convention);
        else
            _conventions.Add(convention);
    }

    public void Finally(Action<EndpointBuilder> finallyConvention) => _endpoint.Finally(finallyConvention);

    /// <summary>Marks the position at which this package inserts its metadata.</summary>
    private sealed class Place
    {
        internal IReadOnlyList<FilterFactory> Filters { get; set; } = [];
    }
}
