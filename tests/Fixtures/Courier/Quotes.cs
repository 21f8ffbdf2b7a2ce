using Catga;
using Catga.Jobs;

namespace Courier;

/// <summary>A command whose result is kept. The text "refused" makes it fail.</summary>
internal sealed record QuoteOnFirst(string Text) : ICommand<string>;

/// <inheritdoc cref="QuoteOnFirst"/>
internal sealed record QuoteOnSecond(string Text) : ICommand<string>;

[Background(Queue = Replica.First, KeepsResult = true)]
internal sealed class QuoteOnFirstHandler(Journal journal) : IRequestHandler<QuoteOnFirst, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(QuoteOnFirst request, CancellationToken cancellationToken) =>
        new(Quote(journal, request.Text));

    internal static CatgaResult<string> Quote(Journal journal, string text)
    {
        journal.Add(text);
        return text is "refused" ? CatgaError.Invalid("There is no such route.") : $"{text}: 2 €";
    }
}

[Background(Queue = Replica.Second, KeepsResult = true)]
internal sealed class QuoteOnSecondHandler(Journal journal) : IRequestHandler<QuoteOnSecond, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(QuoteOnSecond request, CancellationToken cancellationToken) =>
        new(QuoteOnFirstHandler.Quote(journal, request.Text));
}
