using System.ComponentModel.DataAnnotations;
using Catga;
using Catga.Outbox;

namespace Signups.Web;

public sealed record SignUp([Required, EmailAddress] string Email) : ICommand<Guid>;

internal sealed class SignUpHandler(SignupsContext signups, IOutbox outbox) : IRequestHandler<SignUp, Guid>
{
    public ValueTask<CatgaResult<Guid>> HandleAsync(SignUp request, CancellationToken cancellationToken)
    {
        Member member = new() { Id = Guid.CreateVersion7(), Email = request.Email };
        signups.Members.Add(member);
        outbox.Enqueue(new SignedUp(member.Id));
        return new(member.Id);
    }
}
