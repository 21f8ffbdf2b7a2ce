using System.Security.Claims;
using Catga.AspNetCore;
using Catga.EntityFrameworkCore;
using Catga.Service;

namespace Catga.Integration.Tests.Applications.Users;

// A service with logins.

internal sealed record Purchase(Guid Id, string Item);

internal sealed class Office(DbContextOptions<Office> options) : DbContext(options)
{
    public DbSet<Purchase> Purchases => Set<Purchase>();

    protected override void OnModelCreating(ModelBuilder model) => model.UseCatga();
}

internal static class Logins
{
    public static WebApplicationBuilder WithDatabase(this WebApplicationBuilder builder, string? database = null)
    {
        database ??= NewSqlite();
        builder.Services
            .AddDbContext<Office>(options => _ = database.StartsWith("Host=", StringComparison.Ordinal) ? options.UseNpgsql(database) : options.UseSqlite(database))
            .AddCatga().WithDatabase<Office>();
        return builder;
    }

    /// <summary>Builds an application that takes its user from a header. All users have the same display name.</summary>
    public static WebApplication BuildWithLogins(this WebApplicationBuilder builder)
    {
        builder.Services.AddAuthorization().AddAuthentication().AddBearerToken();
        WebApplication app = builder.Build();
        app.Use((context, next) =>
        {
            if (context.Request.Query.ContainsKey("early"))
                context.Items["key"] = IdempotencyKey.Read(context.Request).GetValueOrThrow().Id;
            if (context.Request.Headers["User"] is [{ } user])
                context.User = new(new ClaimsIdentity([new(ClaimTypes.Name, "Smith"), new("sub", user), new("floor", "3")], "header"));
            return next(context);
        });
        app.UseAuthorization();
        return app;
    }

    /// <summary>Returns the body of a success, and otherwise the status.</summary>
    public static async Task<string> PostAsync(
        this WebApplication app, string path, string? user = null, string? key = null, object? body = null)
    {
        using HttpClient client = ClientOf(app);
        if (user is not null)
            client.DefaultRequestHeaders.Add("User", user);
        if (key is not null)
            client.DefaultRequestHeaders.Add("Idempotency-Key", key);
        HttpResponseMessage answer = await client.PostAsJsonAsync(path, body ?? new { seat = "A1" });
        return answer.IsSuccessStatusCode ? (await answer.Content.ReadAsStringAsync()).Trim('"') : $"{(int)answer.StatusCode}";
    }

    public static async Task<Guid> TicketAsync(
        this WebApplication app, string path, string? user = null, string? key = null, object? body = null)
    {
        string answer = await app.PostAsync(path, user, key, body);
        Assert.True(Guid.TryParse(answer, out Guid ticket), $"{path} has answered {answer}.");
        return ticket;
    }
}

/// <summary>Answers with a new ticket each time that it runs.</summary>
internal abstract class Tickets<TRequest> : IRequestHandler<TRequest, Guid>
    where TRequest : IRequest<Guid>
{
    public ValueTask<CatgaResult<Guid>> HandleAsync(TRequest request, CancellationToken cancellationToken) => new(Guid.NewGuid());
}
