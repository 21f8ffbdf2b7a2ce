using System.Security.Claims;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks that a client cannot avoid <c>[Authorize]</c> of a command by its choice of transport.</summary>
public sealed class HubAuthorizationTests
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(HttpTransportType.WebSockets)]
    [InlineData(HttpTransportType.ServerSentEvents)]
    [InlineData(HttpTransportType.LongPolling)]
    public async Task A_hub_sends_as_the_user_of_its_connection(HttpTransportType transport)
    {
        await using KestrelTestApplication server = await StartAsync();

        Assert.Equal("catga.unauthorized done catga.unauthorized catga.unauthorized", await CallAsync(server, transport, role: null));
        Assert.Equal("catga.forbidden done done catga.unauthorized", await CallAsync(server, transport, "guest"));
        Assert.Equal("done done done catga.unauthorized", await CallAsync(server, transport, "admin"));
    }

    private static Task<KestrelTestApplication> StartAsync() => KestrelTestApplication.StartAsync(
        app => app.MapHub<ItemHub>("/hub"),
        services =>
        {
            services.AddSignalR();
            services.AddAuthorization().AddAuthentication("Role")
                .AddScheme<AuthenticationSchemeOptions, HeaderLogin>("Role", configureOptions: null)
                .AddScheme<AuthenticationSchemeOptions, HeaderLogin>("Partner", configureOptions: null);
            services.AddRequestHandler<Purge, string, Done<Purge>>().AddRequestHandler<Tidy, string, TidyHandler>()
                .AddRequestHandler<Greet, string, Done<Greet>>().AddRequestHandler<Settle, string, Done<Settle>>();
        });

    private static async Task<string> CallAsync(KestrelTestApplication server, HttpTransportType transport, string? role)
    {
        await using HubConnection connection = new HubConnectionBuilder()
            .WithUrl(new Uri(server.Client.BaseAddress!, "/hub"), transport, options =>
            {
                if (role is not null)
                    options.Headers["Role"] = role;
            })
            .Build();
        await connection.StartAsync(TestToken);
        return await connection.InvokeAsync<string>(nameof(ItemHub.SendAllAsync), TestToken);
    }

    [Authorize(Roles = "admin")]
    internal sealed record Purge : ICommand<string>;

    internal sealed record Tidy : ICommand<string>;

    [Authorize(AuthenticationSchemes = "Role")]
    internal sealed record Greet : ICommand<string>;

    [Authorize(AuthenticationSchemes = "Partner")]
    internal sealed record Settle : ICommand<string>;

    private sealed class ItemHub(ISender sender) : Hub
    {
        public async Task<string> SendAllAsync() => string.Join(
            ' ', await SendAsync(new Purge()), await SendAsync(new Tidy()), await SendAsync(new Greet()), await SendAsync(new Settle()));

        private async Task<string> SendAsync(ICommand<string> command) =>
            await sender.SendAsync(command, Context.ConnectionAborted) is var result && result.IsSuccess ? result.Value : result.Error.Code;
    }

    /// <summary>Takes the role from the header that has the name of the scheme.</summary>
    private sealed class HeaderLogin(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, logger, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync() => Task.FromResult(Request.Headers[Scheme.Name] is [{ } role]
            ? AuthenticateResult.Success(new(new(new ClaimsIdentity([new(ClaimTypes.Role, role)], Scheme.Name)), Scheme.Name))
            : AuthenticateResult.NoResult());
    }

    [NotRegistered]
    private sealed class Done<TCommand> : IRequestHandler<TCommand, string>
        where TCommand : ICommand<string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(TCommand request, CancellationToken cancellationToken) => new("done");
    }

    [NotRegistered]
    private sealed class TidyHandler(ISender sender) : IRequestHandler<Tidy, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(Tidy request, CancellationToken cancellationToken) =>
            sender.SendAsync(new Purge(), cancellationToken);
    }
}
