namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Gives each open checkpoint of a unit of work the lowest free number for its savepoint.</summary>
/// <remarks>The nesting depth would not be unique, because an abandoned attempt stays open beside later ones.</remarks>
internal sealed class SavepointNumbers
{
    private readonly HashSet<int> _takenNumbers = [];

    internal int Take()
    {
        lock (_takenNumbers)
        {
            int number = 1;
            while (_takenNumbers.Contains(number))
                number++;
            _takenNumbers.Add(number);
            return number;
        }
    }

    internal void Return(int number)
    {
        lock (_takenNumbers)
            _takenNumbers.Remove(number);
    }
}
