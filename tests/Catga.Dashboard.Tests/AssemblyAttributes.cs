// Many of these tests need a browser, so this project runs only in eng/test --all.
[assembly: Trait("Suite", "Full")]
