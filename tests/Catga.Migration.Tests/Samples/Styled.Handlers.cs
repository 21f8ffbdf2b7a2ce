namespace Styled
{
    using System.Text;

    using MediatR;
    using MediatR.Pipeline;

    /// <summary>A request with a response.</summary>
    public class Ask : IRequest<string>, ILogged
    {
    }

    /// <summary>A request without a response.</summary>
    public class Tell : IRequest
    {
    }

    /// <summary>Handles both requests.</summary>
    public class Handlers : IRequestHandler<Ask, string>, IRequestHandler<Tell>
    {
        private readonly StringBuilder text = new();

        /// <inheritdoc/>
        public Task<string> Handle(Ask request, CancellationToken cancellationToken) =>
            Task.FromResult(this.text.Append("asked").ToString());

        /// <inheritdoc/>
        public async Task Handle(Tell request, CancellationToken cancellationToken)
        {
            if (this.text.Length == 0)
            {
                await Task.Yield();
            }
        }
    }

    /// <summary>Logs requests.</summary>
    /// <typeparam name="TRequest">The request.</typeparam>
    /// <typeparam name="TResponse">The response.</typeparam>
    public class Logging<TRequest, TResponse>(List<string> journal) : IPipelineBehavior<TRequest, TResponse>
        where TRequest : IRequest<TResponse>, ILogged
    {
        /// <summary>Logs the response.</summary>
        /// <param name="request">The request.</param>
        /// <param name="next">The next step.</param>
        /// <param name="cancellationToken">The token.</param>
        /// <returns>The response.</returns>
        public async Task<TResponse> Handle(TRequest request, RequestHandlerDelegate<TResponse> next, CancellationToken cancellationToken)
        {
            TResponse response = await next();
            journal.Add($"{response}");
            return response;
        }
    }

    /// <summary>Runs before the handler.</summary>
    public class Checking : IRequestPreProcessor<Ask>
    {
        /// <inheritdoc/>
        public Task Process(Ask request, CancellationToken cancellationToken) => Task.CompletedTask;
    }

    /// <summary>Runs after the handler.</summary>
    public class Thanking : IRequestPostProcessor<Ask, string>
    {
        /// <summary>Does nothing.</summary>
        /// <param name="request">The request.</param>
        /// <param name="response">The response.</param>
        /// <param name="cancellationToken">The token.</param>
        /// <returns>A task.</returns>
        public Task Process(Ask request, string response, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
