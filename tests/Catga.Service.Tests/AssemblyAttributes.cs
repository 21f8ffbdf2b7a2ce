// Many of these tests need PostgreSQL or RabbitMQ, so this project runs only in eng/test --all.
[assembly: Trait("Suite", "Full")]
