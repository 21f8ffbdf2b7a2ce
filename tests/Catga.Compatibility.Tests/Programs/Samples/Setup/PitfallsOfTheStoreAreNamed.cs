// The log names a command that commits inside of another handler, and the loss of dead letters.
// Uses: Works
WebApplicationBuilder builder = CreateNodeBuilder("Catga:Store:DeadLetterCapacity=1");
builder.Services.AddCatga().WithReplicatedStore();
WebApplication app = await StartAsync(builder.Build());

await app.PlaceAsync(2);

await UntilAsync("the full list", () => Logged("Warning", "too many dead letters") == 1);
Assert.Equal(1, Logged("Warning", "sends Place, which commits on its own"));

class Mail(ISender sender) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        await sender.SendAsync(new Place(0, 0, null)).OkAsync();
        throw new CatgaException(CatgaError.Permanent("There is no address."));
    }
}
