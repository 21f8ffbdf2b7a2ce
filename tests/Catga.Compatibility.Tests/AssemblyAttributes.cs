// Many of these tests need the Git history and servers, so this project runs only in eng/test --all.
[assembly: Trait("Suite", "Full")]
