// The nodes run in this process, and measure real time.
[assembly: Trait("Kind", "Elections")]
