/// <summary>A command that contains one entity.</summary>
abstract record Carrying : Command
{
    public Entry? Entry { get; set; }

    public Account? Account { get; set; }

    public StockItem? Item { get; set; }

    /// <summary>Creates or loads the entity in the sender.</summary>
    public async Task FillAsync(Books books, Journal journal, Step step, CancellationToken cancellationToken)
    {
        if (step.Command!.Entity == CarriedEntity.NewEntry)
            Entry = new() { Name = $"{journal.Attempt}{step.Number} carried" };
        else if (step.Command.Entity == CarriedEntity.TrackedAccount)
            Account = await books.Accounts.FindAsync([1], cancellationToken);
        else
            Item = await Rival.Query(books, journal, step.Account).AsNoTracking().SingleAsync(cancellationToken);
    }

    /// <summary>Changes the entity in the handler.</summary>
    public void Apply(StepRunner steps, int number)
    {
        if (Entry is not null)
            steps.Insert(Entry);
        if (Item is not null)
            steps.Edit(steps.Books.Attach(Item).Entity, number);

        // If an earlier attempt has cleared the change tracker, EF Core ignores the update.
        if (Account is not null && !steps.Journal.Expected.HasCleared)
            steps.Update(Account, number);
    }
}
