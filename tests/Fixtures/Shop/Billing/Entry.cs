namespace Shop.Billing;

/// <summary>Something that the billing service has done for an order.</summary>
public sealed record Entry(Guid Id, Guid OrderId, string Kind);
