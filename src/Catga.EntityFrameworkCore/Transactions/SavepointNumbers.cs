namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Gives each open checkpoint of a unit of work the lowest free number for its savepoint.</summary>
/// <remarks>The nesting depth would not be unique, because an abandoned attempt stays open beside later ones.</remarks>
internal sealed class SavepointNumbers
{
    private readonly List<int> _taken = [];

    internal int Take()
    {
        lock (_taken)
        {
            int number = 1;
            while (_taken.Contains(number))
                number++;
            _taken.Add(number);
            return number;
        }
    }

    internal void Return(int number)
    {
        lock (_taken)
            _taken.Remove(number);
    }
}
