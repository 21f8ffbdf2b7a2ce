// A reminder and an expiry cannot share an id.
// Uses: Works
WebApplication app = await LaunchAsync(NewSqlite());
Guid booking = Guid.NewGuid();
await app.Jobs().SendAtAsync(new Remind(), DateTimeOffset.UtcNow.AddDays(1), booking).OkAsync();

CatgaResult<Guid> expiry = await app.Jobs().SendAtAsync(new Place(0, 0, null), DateTimeOffset.UtcNow.AddDays(2), booking);

Assert.Equal(CatgaErrorCodes.Conflict, expiry.Error?.Code);

record Remind : ICommand;

class RemindHandler(Desk desk) : IRequestHandler<Remind>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Remind request, CancellationToken cancellationToken)
    {
        desk.Write("reminded");
        return Unit.Value;
    }
}
