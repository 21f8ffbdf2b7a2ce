// Many of these tests need servers or a browser, so this project runs only in eng/test --all.
[assembly: Trait("Suite", "Full")]

// The replicas are processes that measure real time.
[assembly: Trait("Kind", "RealTime")]
