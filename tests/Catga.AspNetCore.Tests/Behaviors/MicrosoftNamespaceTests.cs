using System.ComponentModel.DataAnnotations;
using Catga;
using Catga.Behaviors;
using Microsoft.Extensions.DependencyInjection;

#pragma warning disable IDE0161 // The namespace is what this file tests.
namespace Microsoft.Shop
{
    public sealed class MicrosoftNamespaceTests
    {
        [Fact]
        public async Task A_request_in_a_namespace_like_that_of_the_framework_is_validated()
        {
            await using ServiceProvider services = new ServiceCollection().AddCatga().BuildServiceProvider();

            CatgaResult<int> result = await services.GetRequiredService<ISender>().SendAsync(new Buy(0), TestContext.Current.CancellationToken);

            Assert.Equal(CatgaErrorCodes.Invalid, result.Error?.Code);
        }

        internal sealed record Buy([Range(1, 9)] int Count) : ICommand<int>;

        [Validated]
        internal sealed class BuyHandler : IRequestHandler<Buy, int>
        {
            public ValueTask<CatgaResult<int>> HandleAsync(Buy request, CancellationToken cancellationToken) => new(request.Count);
        }
    }
}
