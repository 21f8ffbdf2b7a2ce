using System.Text.Json;

namespace Catga.AspNetCore.Tests;

/// <summary>Describes the values that a request was bound to, so that the responses of two endpoints can be compared.</summary>
internal static class BoundValueFormatter
{
    internal static ValueTask<CatgaResult<JsonElement>> AsJson<T>(T values) =>
        new(JsonSerializer.SerializeToElement(values, JsonSerializerOptions.Web));

    /// <summary>Returns the body of a successful response, or the status and the names of the rejected fields.</summary>
    internal static string In(Answer answer) => (int)answer.Status switch
    {
        200 => answer.Text,
        400 when answer.Json.TryGetProperty("errors", out _) => $"400 {string.Join(',', answer.Refused)}",
        _ => answer.Status.ToString("D"),
    };
}
