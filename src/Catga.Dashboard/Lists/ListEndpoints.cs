using System.Text.Json.Serialization.Metadata;
using Catga.Dashboard.Queries;
using Catga.Tenancy;

namespace Catga.Dashboard.Lists;

/// <summary>Maps the routes that search, open and change the items of a list.</summary>
/// <param name="list">The list.</param>
/// <param name="queries">Turns exceptions into errors.</param>
/// <param name="bulk">Shows the progress of bulk actions.</param>
/// <param name="links">Creates the links of an opened item.</param>
/// <param name="changed">Called after an action, so that the counts are refreshed.</param>
/// <param name="tenants">The declaration of the tenant; null if the application has none.</param>
/// <param name="stopping">Canceled when the application stops.</param>
internal sealed class ListEndpoints(
    IRunOrMessageList list, NodeQueryRunner queries, BulkActions bulk, ViewerLinks links, Action changed,
    TenantDeclaration? tenants, CancellationToken stopping)
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(30);

    public void Map(RouteGroupBuilder page, string name)
    {
        page.MapGet($"dashboard/lists/{name}", FindAsync);
        page.MapGet($"dashboard/lists/{name}/{{id:guid}}", OpenAsync);
        page.MapPost($"dashboard/lists/{name}/{{act}}", context => ChangeAsync(context, name));
    }

    private Task FindAsync(HttpContext context) => AnswerAsync(
        context,
        ListJson.Default.SearchResultPage,
        ReadTimeout,
        async token =>
        {
            if (!ListSearch.Read(context.Request.Query, tenants)
                .TryGetValue(out ListSearch? search, out CatgaError? error))
            {
                return error;
            }
            CatgaResult<SearchResultPage> part = await list.FindAsync(search, token).ConfigureAwait(false);
            if (!part.IsSuccess)
                return part;

            return part.Value with { Items = [.. part.Value.Items.Select(WithTenant)], Acts = list.FindActs(search) };
        });

    private Task OpenAsync(HttpContext context) => AnswerAsync(
        context,
        ListJson.Default.ListItemDetails,
        ReadTimeout,
        async token =>
        {
            Guid id = Guid.Parse((string)context.GetRouteValue("id")!);
            CatgaResult<ListItemDetails> found = await list.OpenAsync(id, token).ConfigureAwait(false);
            if (!found.TryGetValue(out ListItemDetails? details, out CatgaError? error))
                return error;

            return details with
            {
                Facts = WithTenant(details.Item).Tenant is { } tenant
                    ? [new("Tenant", tenant), .. details.Facts]
                    : details.Facts,
                Links = links.Create(id, details.TraceId),
            };
        });

    private Task ChangeAsync(HttpContext context, string name) => AnswerAsync(
        context,
        ListJson.Default.Int32,
        Timeout.InfiniteTimeSpan,
        async _ =>
        {
            if (!ListSearch.Read(context.Request.Query, tenants)
                .TryGetValue(out ListSearch? search, out CatgaError? error))
            {
                return error;
            }
            if (ListSearch.ParseName<OperatorAction>((string?)context.GetRouteValue("act")) is not { } action
                || !context.Request.Query.ContainsKey("state")
                || !list.FindActs(search).Contains(action))
            {
                return CatgaError.Invalid("The request must specify a state and an action that is valid in that "
                    + "state.");
            }

            Dictionary<string, string> query =
                context.Request.Query.ToDictionary(each => each.Key, each => each.Value.ToString());
            if (query.GetValueOrDefault("text")?.Trim() is "")
                return CatgaError.Invalid("The search text is blank. To change all items, leave it out.");

            CatgaResult<int> count = search.Id is null
                ? await bulk.RunAsync(new(Guid.CreateVersion7(), name, action, query), RunAsync).ConfigureAwait(false)
                : await RunAsync(static _ => { }).ConfigureAwait(false);
            changed();
            if (count.IsSuccess)
                AuditLog.RecordCount(context, count.Value);
            return count;

            // The action continues if the page is closed or reloaded, so it does not get the token of the request.
            Task<CatgaResult<int>> RunAsync(Action<int> report) => queries.TryAsync(
                _ => list.ChangeAsync(action, search with { From = 0 }, report, stopping),
                Timeout.InfiniteTimeSpan,
                CancellationToken.None);
        });

    private ListItem WithTenant(ListItem item) =>
        tenants?.Find(item.Headers)?.Id is { Length: > 0 } tenant ? item with { Tenant = tenant } : item;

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
