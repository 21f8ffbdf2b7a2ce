// Many of these tests need database servers or etcd, so this project runs only in eng/test --all.
[assembly: Trait("Suite", "Full")]
