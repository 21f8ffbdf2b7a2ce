// The tests build programs.
[assembly: Trait("Kind", "Slow")]
