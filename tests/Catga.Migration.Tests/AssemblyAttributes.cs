// Many of these tests need servers, so this project runs only in eng/test --all.
[assembly: Trait("Suite", "Full")]
