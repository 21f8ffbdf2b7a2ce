// Many of these tests need RabbitMQ, so this project runs only in eng/test --all.
[assembly: Trait("Suite", "Full")]
