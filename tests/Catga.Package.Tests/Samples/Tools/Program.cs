using Catga;
using Catga.AspNetCore;
using Catga.EntityFrameworkCore;
using Catga.Service;
using Microsoft.EntityFrameworkCore;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddOpenApi();
builder.Services.AddDbContext<DiaryContext>(options => options.UseSqlite("Data Source=diary.db"));
builder.Services.AddCatga().WithDatabase<DiaryContext>().UseLeader();

WebApplication app = builder.Build();
app.MapPost<Write>("/entries");
app.Run();

public sealed record Write(string Text) : ICommand;

internal sealed class WriteHandler : IRequestHandler<Write>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Write request, CancellationToken cancellationToken) => new(Unit.Value);
}

public sealed class DiaryContext(DbContextOptions<DiaryContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}
