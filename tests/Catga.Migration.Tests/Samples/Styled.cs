// A program that satisfies StyleCop's default rules.
namespace Styled
{
    using Microsoft.Extensions.DependencyInjection;

    /// <summary>Runs the sample.</summary>
    public static class Program
    {
        /// <summary>Sends a request.</summary>
        /// <param name="journal">The journal.</param>
        /// <returns>A task.</returns>
        public static async Task RunAsync(List<string> journal)
        {
            var assembly = typeof(Program).Assembly;
            ServiceCollection services = new();
            services.AddSingleton(journal);
            services.AddMediatR(setup =>
            {
                setup.RegisterServicesFromAssembly(assembly);

                // The order matters.
                setup.AddOpenBehavior(typeof(Logging<,>));
                setup.AddRequestPreProcessor<Checking>();
                setup.AddRequestPostProcessor<Thanking>();
            });
            await using ServiceProvider root = services.BuildServiceProvider();
            await root.GetRequiredService<MediatR.ISender>().Send(new Ask());
            await root.GetRequiredService<MediatR.ISender>().Send(new Tell());
        }
    }
}
