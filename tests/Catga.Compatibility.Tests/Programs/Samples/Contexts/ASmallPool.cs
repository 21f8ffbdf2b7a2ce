// The connections that Catga keeps open can use up a small pool, so the start names it.
// Uses: Works
string database = await NewPostgresAsync();

await LaunchAsync($"{database};Maximum Pool Size=4");
await LaunchAsync($"{database};Maximum Pool Size=3");

Assert.Equal((1, 1), (Logged("Raise Maximum Pool Size"), Logged("a maximum size of 3")));
