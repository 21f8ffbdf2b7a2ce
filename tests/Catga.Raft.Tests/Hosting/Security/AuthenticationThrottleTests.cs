using System.Net;
using Catga.Raft.Hosting.Security;
using Catga.TestKit.Clocks;

namespace Catga.Raft.Tests.Hosting.Security;

/// <summary>Failed authentication attempts are rate-limited.</summary>
public sealed class AuthenticationThrottleTests
{
    private static readonly IPAddress Guesser = IPAddress.Parse("10.0.0.66");

    private readonly FakeTimeProvider _clock = new();
    private readonly AuthenticationThrottle _proofs;

    public AuthenticationThrottleTests() => _proofs = new AuthenticationThrottle(_clock, burst: 3);

    [Fact]
    public void After_a_burst_of_failures_one_attempt_per_second_is_allowed()
    {
        for (int count = 0; count < 3; count++)
        {
            Assert.True(_proofs.Allows(Guesser));
            _proofs.Add(Guesser);
        }

        Assert.False(_proofs.Allows(Guesser));
        _clock.Advance(TimeSpan.FromSeconds(1.1));
        Assert.True(_proofs.Allows(Guesser));
        _proofs.Add(Guesser);
        Assert.False(_proofs.Allows(Guesser));
    }

    [Fact]
    public void Failures_of_one_address_do_not_limit_other_addresses()
    {
        Exhaust(Guesser);

        Assert.True(_proofs.Allows(IPAddress.Parse("10.0.0.67")));
    }

    [Fact]
    public void Addresses_in_one_IPv6_network_share_a_limit_and_so_do_mapped_IPv4_addresses()
    {
        Exhaust(IPAddress.Parse("2001:db8:1:2::1"));

        Assert.False(_proofs.Allows(IPAddress.Parse("2001:db8:1:2:ffff::7")));
        Assert.True(_proofs.Allows(IPAddress.Parse("2001:db8:1:3::1")));
        Exhaust(Guesser);
        Assert.False(_proofs.Allows(Guesser.MapToIPv6()));
    }

    [Fact]
    public void When_the_table_is_full_new_addresses_share_one_limit_until_it_empties()
    {
        for (int address = 0; address < 2000; address++)
            Exhaust(new IPAddress([10, 1, (byte)(address >> 8), (byte)address]));

        Assert.False(_proofs.Allows(IPAddress.Parse("192.168.0.1")));
        _clock.Advance(TimeSpan.FromMinutes(40));
        _proofs.Add(Guesser);
        Assert.True(_proofs.Allows(IPAddress.Parse("192.168.0.1")));
    }

    private void Exhaust(IPAddress address)
    {
        for (int count = 0; count < 3; count++)
            _proofs.Add(address);
    }
}
