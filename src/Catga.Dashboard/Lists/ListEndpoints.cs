using System.Text.Json.Serialization.Metadata;
using Catga.Dashboard.Queries;

namespace Catga.Dashboard.Lists;

/// <summary>Maps the routes that search, open and change the items of a list.</summary>
/// <param name="list">The list.</param>
/// <param name="queries">Turns exceptions into errors.</param>
/// <param name="links">Creates the links of an opened item.</param>
/// <param name="changed">Called after an action, so that the counts are refreshed.</param>
internal sealed class ListEndpoints(IRunOrMessageList list, NodeQueryRunner queries, ViewerLinks links, Action changed)
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(30);

    public void Map(RouteGroupBuilder page, string name)
    {
        page.MapGet($"dashboard/lists/{name}", FindAsync);
        page.MapGet($"dashboard/lists/{name}/{{id:guid}}", OpenAsync);
        page.MapPost($"dashboard/lists/{name}/{{act}}", ChangeAsync);
    }

    private Task FindAsync(HttpContext context) => AnswerAsync(
        context,
        ListJson.Default.SearchResultPage,
        ReadTimeout,
        async token =>
        {
            if (!ListSearch.Read(context.Request.Query).TryGetValue(out ListSearch? search, out CatgaError? error))
                return error;
            CatgaResult<SearchResultPage> part = await list.FindAsync(search, token).ConfigureAwait(false);
            return part.IsSuccess && search.State is { } state ? part.Value with { Acts = list.FindActs(state) } : part;
        });

    private Task OpenAsync(HttpContext context) => AnswerAsync(
        context,
        ListJson.Default.ListItemDetails,
        ReadTimeout,
        async token =>
        {
            Guid id = Guid.Parse((string)context.GetRouteValue("id")!);
            CatgaResult<ListItemDetails> found = await list.OpenAsync(id, token).ConfigureAwait(false);
            return found.IsSuccess ? found.Value with { Links = links.Create(id, found.Value.TraceId) } : found;
        });

    private Task ChangeAsync(HttpContext context) => AnswerAsync(
        context,
        ListJson.Default.Int32,
        Timeout.InfiniteTimeSpan,
        async token =>
        {
            if (!ListSearch.Read(context.Request.Query).TryGetValue(out ListSearch? search, out CatgaError? error))
                return error;
            if (ListSearch.ParseName<OperatorAction>((string?)context.GetRouteValue("act")) is not { } action
                || search.State is not { } state
                || !list.FindActs(state).Contains(action))
            {
                return CatgaError.Invalid("The request must specify a state and an action that is valid in that "
                    + "state.");
            }

            try
            {
                CatgaResult<int> count =
                    await list.ChangeAsync(action, search with { From = 0 }, token).ConfigureAwait(false);
                if (count.IsSuccess)
                    AuditLog.RecordCount(context, count.Value);
                return count;
            }
            finally
            {
                changed();
            }
        });

    private async Task AnswerAsync<T>(
        HttpContext context,
        JsonTypeInfo<T> type,
        TimeSpan within,
        Func<CancellationToken, ValueTask<CatgaResult<T>>> ask)
    {
        CatgaResult<T> result = await queries.TryAsync(ask, within, context.RequestAborted).ConfigureAwait(false);
        HttpResponse response = context.Response;
        response.Headers.CacheControl = "no-store";
        response.Headers.XContentTypeOptions = "nosniff"; // The content comes from users.
        if (result.IsSuccess)
        {
            await response.WriteAsJsonAsync(result.Value, type, contentType: null, context.RequestAborted)
                .ConfigureAwait(false);
        }
        else if (result.Error.Code == CatgaErrorCodes.NotFound && type.Type == typeof(ListItemDetails))
        {
            // Expected whenever an opened message has been delivered. 404 means that the node has no lists.
            response.StatusCode = StatusCodes.Status204NoContent;
        }
        else
        {
            response.StatusCode = result.Error.Code == CatgaErrorCodes.Invalid
                ? StatusCodes.Status400BadRequest
                : StatusCodes.Status503ServiceUnavailable;
            response.ContentType = "text/plain; charset=utf-8";
            await response.WriteAsync(result.Error.Message, context.RequestAborted).ConfigureAwait(false);
        }
    }
}
