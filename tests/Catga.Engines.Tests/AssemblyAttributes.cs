// Many of these tests need servers, or wait for elections, so this project runs only in eng/test --all.
[assembly: Trait("Suite", "Full")]
