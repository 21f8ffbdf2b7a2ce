using Microsoft.AspNetCore.Diagnostics;

namespace Catga.Service.Web;

/// <summary>Gives rejected requests the same responses in Development as elsewhere. The developer exception page would
/// otherwise catch them first.</summary>
/// <remarks>The developer exception page still logs each binding error as an unhandled exception.</remarks>
internal sealed class DeveloperPageFilter(IEnumerable<IExceptionHandler> handlers) : IDeveloperPageExceptionFilter
{
    public async Task HandleExceptionAsync(ErrorContext errorContext, Func<ErrorContext, Task> next)
    {
        HttpContext context = errorContext.HttpContext;
        foreach (IExceptionHandler handler in handlers)
        {
            if (await handler.TryHandleAsync(context, errorContext.Exception, context.RequestAborted)
                .ConfigureAwait(false))
                return;
        }

        await next(errorContext).ConfigureAwait(false);
    }
}
