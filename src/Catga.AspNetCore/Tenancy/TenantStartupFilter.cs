using System.Runtime.ExceptionServices;
using Catga.Cluster;
using Catga.Tenancy;

namespace Catga.AspNetCore.Tenancy;

/// <summary>Gives each HTTP request its tenant, before the application's middleware runs.</summary>
internal sealed class TenantStartupFilter(
    CommandScope commands, TenantDeclaration tenants, Func<HttpContext, string?> read) : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
        application => next(application.Use(InvokeAsync));

    /// <summary>Returns a tenant ID unless it is invalid.</summary>
    internal static string Require(string id) =>
        TenantDeclaration.IsValid(id) ? id : throw new CatgaException(CatgaError.Invalid(TenantDeclaration.Rule));

    private async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        if (tenants.Source == TenantSource.Header
            && context.Request.Headers[tenants.Header] is { Count: > 1 } or [{ Length: > TenantDeclaration.MaxLength }])
        {
            await Results.Problem(
                $"Send the header '{tenants.Header}' once, with at most {TenantDeclaration.MaxLength} characters.",
                statusCode: StatusCodes.Status400BadRequest).ExecuteAsync(context).ConfigureAwait(false);
            return;
        }

        using HttpRequestTenant tenant = new(tenants.Header, () => read(context));
        commands.Context = commands.Context with { RequestTenant = tenant };
        await next(context).ConfigureAwait(false);
    }

    /// <summary>Keeps its last value for the tasks that outlive the request, whose context is then reused.</summary>
    private sealed class HttpRequestTenant(string header, Func<string?> read) : RequestTenant(header), IDisposable
    {
        private readonly Lock _lock = new();
        private Func<string?> _read = read;

        internal override string Id
        {
            get
            {
                lock (_lock)
                    return Require(_read() ?? "");
            }
        }

        public void Dispose()
        {
            lock (_lock)
            {
                try
                {
                    string? last = _read();
                    _read = () => last;
                }
                catch (Exception failure) when (failure is not OutOfMemoryException)
                {
                    // A request that does not need its tenant must not fail.
                    var captured = ExceptionDispatchInfo.Capture(failure);
                    _read = () =>
                    {
                        captured.Throw();
                        return null;
                    };
                }
            }
        }
    }
}
