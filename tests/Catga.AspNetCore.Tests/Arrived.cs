using System.Text.Json;

namespace Catga.AspNetCore.Tests;

/// <summary>Describes what a request contains, so that the answers of two endpoints can be compared.</summary>
internal static class Arrived
{
    internal static ValueTask<CatgaResult<JsonElement>> AsJson<T>(T values) =>
        new(JsonSerializer.SerializeToElement(values, JsonSerializerOptions.Web));

    /// <summary>The body of a success, or the status and the names of the refused fields.</summary>
    internal static string In(Answer answer) => (int)answer.Status switch
    {
        200 => answer.Text,
        400 when answer.Json.TryGetProperty("errors", out _) => $"400 {string.Join(',', answer.Refused)}",
        _ => answer.Status.ToString("D"),
    };
}
