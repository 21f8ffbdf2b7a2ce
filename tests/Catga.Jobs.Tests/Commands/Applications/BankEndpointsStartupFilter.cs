using System.Collections.Concurrent;
using System.Security.Claims;
using Catga.AspNetCore;
using Catga.Service;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Catga.Jobs.Tests.Commands.Applications;

/// <summary>The HTTP pipeline of every node. It is a startup filter, because a test cluster takes only services.</summary>
internal sealed class BankEndpointsStartupFilter : IStartupFilter
{
    /// <summary>The code that <c>POST /code/{id}</c> runs, like a handwritten endpoint of the application.</summary>
    internal ConcurrentDictionary<Guid, Func<IServiceProvider, Task>> Code { get; } = new();

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        next(application);
        application.UseRouting().UseAuthentication().UseAuthorization().UseContextHeaders();
        application.Use((context, following) =>
        {
            context.RequestServices.GetRequiredService<Tenant>().Name ??= context.User.FindFirstValue("tenant");
            return following(context);
        });
        application.UseEndpoints(endpoints =>
        {
            endpoints.MapPost("/code/{id}", (Guid id, HttpContext context) => Code[id](context.RequestServices));
            endpoints.MapPost<PlainDeposit>($"/now/{DepositKind.Plain}");
            Map<OnceDeposit>(endpoints, DepositKind.HandledOnce);
            Map<ErrorOrDeposit>(endpoints, DepositKind.ResultType);
            Map<RetryDeposit>(endpoints, DepositKind.Retry);
            Map<TimeoutDeposit>(endpoints, DepositKind.Timeout);
        });
    };

    private static void Map<TCommand>(IEndpointRouteBuilder endpoints, DepositKind kind)
        where TCommand : Deposit
    {
        endpoints.MapPost<TCommand>($"/now/{kind}");
        endpoints.MapBackground<TCommand>($"/later/{kind}");
    }
}
