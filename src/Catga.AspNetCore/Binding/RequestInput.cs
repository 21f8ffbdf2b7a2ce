namespace Catga.AspNetCore.Binding;

/// <summary>The content of one HTTP request, and its binding errors.</summary>
internal sealed class RequestInput(HttpContext context, IReadOnlyList<MemberSource> sources)
{
    private readonly List<(string Field, string Sentence)> _problems = [];

    internal HttpContext Context { get; } = context;

    internal IReadOnlyList<MemberSource> Sources => sources;

    /// <summary>The body as JSON. Null if the request has none.</summary>
    internal JsonBody? Body { get; set; }

    /// <summary>The member that the whole body binds to, if the body does not contain member names.</summary>
    internal ImplicitBodyMember? ImplicitBody { get; set; }

    internal IFormCollection? Form { get; set; }

    internal bool HasProblems => _problems.Count > 0;

    /// <summary>
    /// The names of a field. The name of the C# member is valid too, because ASP.NET Core itself expects it, unless it
    /// is the name of another member's field.
    /// </summary>
    internal IEnumerable<string> NamesOf(MemberSource source)
    {
        yield return source.Name;
        if (!sources.Any(other => other.Location == source.Location
            && other.Name.Equals(source.Member.Name, StringComparison.OrdinalIgnoreCase)))
        {
            yield return source.Member.Name;
        }
    }

    /// <summary>Records a binding error. All errors are reported together.</summary>
    internal MemberValue Refuse(string field, string sentence)
    {
        if (_problems.Count <= BindingErrorFactory.MaxErrors && !_problems.Contains((field, sentence)))
            _problems.Add((field, sentence));
        return MemberValue.Of(null);
    }

    internal void ThrowIfRefused()
    {
        if (HasProblems)
            throw BindingErrorFactory.Of(BindingErrorFactory.Of(_problems));
    }
}
