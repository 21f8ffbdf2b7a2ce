using Catga.Cluster;
using Catga.Inbox;
using Catga.Messaging;
using Catga.Tenancy;

namespace Catga;

/// <summary>The tenant for which the current code runs. Inject it into a handler or a <c>DbContext</c>.</summary>
/// <remarks>
/// <c>AddTenantFromClaim</c>, <c>AddTenantFromHeader</c> and <c>AddTenantFromService</c> register this service. The
/// value flows with the asynchronous call. With <c>AddTenantFromService</c>, it is that of your service in the scope.
/// </remarks>
public sealed class CurrentTenant
{
    private readonly CommandScope _commands;
    private readonly TenantDeclaration _tenants;

    /// <summary>Creates an instance without a tenant, for tests and design-time tools.</summary>
    public CurrentTenant()
        : this(new(), new(TenantDeclaration.DefaultHeader, TenantSource.Header))
    {
    }

    internal CurrentTenant(CommandScope commands, TenantDeclaration tenants) =>
        (_commands, _tenants) = (commands, tenants);

    /// <summary>The tenant's ID. IDs are case-sensitive.</summary>
    /// <value>Null if the code runs without a tenant.</value>
    public string? Id => (ReadService is not null ? ReadService() : ReadAmbient()) is { Length: > 0 } id ? id : null;

    /// <summary>Reads the application's service; null if the tenant has another source.</summary>
    internal Func<string?>? ReadService { get; init; }

    /// <summary>Whether no scope can supply the tenant, so that <see cref="Id"/> throws an exception.</summary>
    internal bool LacksScope { get; init; }

    /// <summary>The tenant for Catga's own services, which a singleton can inject too.</summary>
    internal CurrentTenant OfCaller => LacksScope ? new(_commands, _tenants) : this;

    /// <summary>Runs the following code, and all the work that it causes, as a tenant.</summary>
    /// <param name="id">The tenant's ID, with 1 to 256 characters.</param>
    /// <returns>An object that restores the previous tenant when you dispose of it.</returns>
    /// <exception cref="InvalidOperationException">The tenant comes from a service of the application.</exception>
    public IDisposable Enter(string id)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        if (!TenantDeclaration.IsValid(id))
            throw new ArgumentException(TenantDeclaration.Rule, nameof(id));

        return _tenants.Source != TenantSource.Service ? Change(id) : throw new InvalidOperationException(
            "The tenant comes from the service that you passed to AddTenantFromService. Create a scope, and set the "
            + "tenant in that service.");
    }

    /// <summary>Runs the following code without a tenant, so that it sees the work of all tenants.</summary>
    /// <returns>An object that restores the previous tenant when you dispose of it.</returns>
    /// <exception cref="InvalidOperationException">The service of <c>AddTenantFromService</c> has a tenant.</exception>
    public IDisposable EnterAll() => ReadService is null || Id is null
        ? Change(id: null)
        : throw new InvalidOperationException(
            "The service that you passed to AddTenantFromService has a tenant. Clear it, or use a new scope.");

    /// <summary>Returns the tenant whose work the current code can see; null if it can see all work.</summary>
    internal Tenant? Find() => Id is { } id ? new(_tenants.Header, id) : _tenants.Find(_commands.Headers);

    /// <summary>Separates the key of a message that the current code sends from those of other tenants.</summary>
    internal InboxKey Separate(InboxKey key) =>
        key.ForTenant(_tenants.Find(_commands.Headers)?.Id, _commands.Ambient.RunsForUser);

    private string? ReadAmbient() => Tenant.FindId(_commands.Ambient.Headers, _tenants.Header) is { Length: > 0 } id
        ? id
        : _commands.Ambient.RequestTenant?.Id;

    private Visit Change(string? id)
    {
        AmbientContext before = _commands.Ambient;
        Dictionary<string, string> headers = MessageHeaders.Join(before.Headers);
        if (id is null)
            headers.Remove(_tenants.Header);
        else
            headers[_tenants.Header] = id;

        _commands.Ambient = before with { Headers = headers, RequestTenant = null };
        return new(_commands, before);
    }

    private sealed class Visit(CommandScope commands, AmbientContext before) : IDisposable
    {
        public void Dispose() =>
            commands.Ambient = commands.Ambient with { Headers = before.Headers, RequestTenant = before.RequestTenant };
    }
}
