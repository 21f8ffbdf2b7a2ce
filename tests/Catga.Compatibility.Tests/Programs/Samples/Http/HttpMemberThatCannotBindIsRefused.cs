// No request could have a value for this member, so mapping its command throws.
using Catga.AspNetCore;

WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddCatga();
WebApplication app = builder.Build();
Assert.Matches("^CATGA1901: .*Key", Assert.Throws<InvalidOperationException>(() => app.MapPost<Sort>("/sort")).Message);

record Sort(IComparable Key) : ICommand<string>;

class Handler : IRequestHandler<Sort, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Sort request, CancellationToken cancellationToken) =>
        new("done");
}
