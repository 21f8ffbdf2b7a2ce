using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Catga.Raft.Hosting.Transport;
using Catga.TestKit.Cultures;

namespace Catga.Raft.Tests.Hosting.Security;

public sealed class CertificateExpiryDateFormatTests
{
    // The Thai calendar has other years, and the Saudi calendar ends in 2077.
    [Theory]
    [InlineData("th-TH")]
    [InlineData("ar-SA")]
    public void The_expiry_is_a_Gregorian_date_in_every_culture(string name)
    {
        DateTimeOffset expiry = new(2099, 3, 1, 12, 0, 0, TimeSpan.Zero);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(expiry.AddYears(-80), expiry);
        using CultureScope culture = new(name);

        Assert.Equal(
            "it has expired (CN=node, valid until 2099-03-01 12:00:00 UTC)", CertificateProblem.Expired.Describe(certificate));
    }
}
