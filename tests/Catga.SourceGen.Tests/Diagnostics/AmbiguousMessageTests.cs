using Catga.SourceGen.Diagnostics;

namespace Catga.SourceGen.Tests.Diagnostics;

public sealed class AmbiguousMessageTests
{
    [Fact]
    public Task A_request_with_two_response_types_is_reported_at_its_name() =>
        AnalyzerVerifier<AmbiguousMessageAnalyzer>.ExpectAsync(
            "public sealed record [|GetOrder|] : IQuery<string>, ICommand<int>;",
            "'GetOrder' implements IRequest<int> and IRequest<string>. "
            + "A message must have one kind and one response type, so write a type for each.");

    [Fact]
    public Task A_request_that_is_also_a_notification_or_a_stream_is_reported() =>
        AnalyzerVerifier<AmbiguousMessageAnalyzer>.ExpectAsync("""
            public sealed class [|Noisy|] : ICommand, INotification;
            public readonly record struct [|Flowing|] : IQuery<int>, IStreamRequest<int>;
            public static class Outer
            {
                private sealed record [|Divided|] : IStreamRequest<int>, IStreamRequest<string>;
            }
            """);

    [Fact]
    public Task A_derived_message_is_reported_if_it_adds_a_second_kind() =>
        AnalyzerVerifier<AmbiguousMessageAnalyzer>.ExpectAsync("""
            public record GetOrder : IQuery<string>;
            public record [|Loud|] : GetOrder, INotification;
            public record Louder : Loud;

            public abstract record Common : ICommand, INotification;
            public sealed record [|Concrete|] : Common;
            """);

    [Fact]
    public Task Several_interfaces_with_the_same_response_type_are_not_reported() =>
        AnalyzerVerifier<AmbiguousMessageAnalyzer>.ExpectAsync("""
            public sealed record Pay : ICommand, ICommand<Unit>, IRequest<Unit>;
            public partial record Get : IQuery<string?>;
            public partial record Get : IRequest<string?>;
            public sealed record GetMore : Get;
            public interface IEither : ICommand, INotification;
            public interface IShopEvent : INotification;
            public sealed record Placed : IShopEvent, INotification;
            public sealed record Page<T> : IQuery<T>;
            """);
}
