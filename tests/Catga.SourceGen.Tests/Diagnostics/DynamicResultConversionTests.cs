using Catga.SourceGen.Diagnostics;

namespace Catga.SourceGen.Tests.Diagnostics;

public sealed class DynamicResultConversionTests
{
    [Fact]
    public Task Errors_that_become_a_result_through_dynamic_are_reported() =>
        AnalyzerVerifier<DynamicResultAnalyzer>.ExpectAsync("""
            public static class Answers
            {
                public static async ValueTask<CatgaResult<T>> RefuseAsync<T>(string[] errors)
                {
                    await Task.Yield();
                    return [|(dynamic)errors|];
                }
            }
            """);

    [Fact]
    public Task A_value_that_may_need_only_one_conversion_is_not_reported() =>
        AnalyzerVerifier<DynamicResultAnalyzer>.ExpectAsync("""
            public static class Answers
            {
                public static CatgaResult<T> ToResponse<T>(string[] errors) => (T)(dynamic)errors;

                public static CatgaResult<T> OfError<T>(CatgaError error) => (dynamic)error;

                public static CatgaResult<T> OfResponse<T>(T response) => (dynamic)response!;

                public static CatgaResult<T> OfAnything<T>(object value) => (dynamic)value;

                public static T Elsewhere<T>(string[] errors) => (dynamic)errors;
            }
            """);
}
