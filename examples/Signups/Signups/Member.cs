namespace Signups;

public sealed class Member
{
    public required Guid Id { get; init; }

    public required string Email { get; init; }

    public int Credits { get; set; }

    public bool IsWelcomed { get; set; }
}
