// Many of these tests pack Catga and build applications with it, so this project runs only in eng/test --all.
[assembly: Trait("Suite", "Full")]
