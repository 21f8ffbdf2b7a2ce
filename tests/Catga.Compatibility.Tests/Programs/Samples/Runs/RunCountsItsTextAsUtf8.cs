// Cyrillic letters count as two bytes, and a huge command is refused before it is serialized.
// Uses: Works
WebApplication app = await LaunchAsync(NewSqlite());
await app.Jobs().EnqueueAsync(new Place(0, 0, new string('Ж', 45_000))).OkAsync();
Place huge = new(0, 0, new string('x', 25_000_000));

long before = GC.GetAllocatedBytesForCurrentThread();
CatgaResult<Guid> refused = await app.Jobs().EnqueueAsync(huge);

Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 5_000_000);
Assert.Equal("catga.too_large", refused.Error?.Code);
