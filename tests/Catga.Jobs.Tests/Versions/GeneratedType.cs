namespace Catga.Jobs.Tests.Versions;

/// <summary>A random record, which can be edited as a developer would, and written as C#.</summary>
internal sealed record GeneratedType(string Name, GeneratedMember[] Members)
{
    private static readonly string[] Scalars = ["int", "int?", "decimal", "bool", "string", "Level", "Level[]"];

    internal static GeneratedType Create(string name, Random random, int depth = 0) =>
        new(name, [.. Enumerable.Range(0, random.Next(1, 4)).Select(index => CreateMember($"{name}M{index}", random, depth))]);

    /// <summary>Adds, removes or renames one member, possibly of a nested type.</summary>
    internal GeneratedType Edit(Random random, bool onlyAddsOptional)
    {
        int index = random.Next(Members.Length);
        GeneratedMember member = Members[index];
        GeneratedMember added = CreateMember($"{Name}Added{Members.Length}", random, depth: 2);
        return this with
        {
            Members = (member.Nested is { } nested && random.Next(3) > 0 ? -1 : onlyAddsOptional ? 0 : random.Next(4)) switch
            {
                -1 => [.. Members[..index], member with { Nested = member.Nested!.Edit(random, onlyAddsOptional) }, .. Members[(index + 1)..]],
                0 => [.. Members, added with { Default = added.Default ?? "default" }],
                1 => [.. Members, added with { Default = null }],
                2 => [.. Members[..index], .. Members[(index + 1)..]],
                _ => [.. Members[..index], member with { Name = $"{member.Name}Renamed" }, .. Members[(index + 1)..]],
            },
        };
    }

    /// <summary>Declares the types of the members.</summary>
    internal string DeclareNested() => string.Concat(Members.Select(member => member.Nested).OfType<GeneratedType>()
        .Select(nested => nested.Declare(nested.Name, "") + nested.DeclareNested()));

    internal string Declare(string name, string bases)
    {
        IEnumerable<string> parameters = Members.Where(member => !member.IsInitialized).OrderBy(member => member.Default is not null)
            .Select(member => $"{member.Type} {member.Name}{(member.Default is null ? "" : $" = {member.Default}")}");
        IEnumerable<string> properties = Members.Where(member => member.IsInitialized)
            .Select(member => $"public {member.Type} {member.Name} {{ get; init; }} = {member.Default};");
        return $"public sealed record {name}({string.Join(", ", parameters)}) {bases} {{ {string.Concat(properties)} }}\n";
    }

    private static GeneratedMember CreateMember(string name, Random random, int depth)
    {
        if (depth < 2 && random.Next(3) == 0)
            return new(name, random.Next(2) == 0 ? "{0}" : "{0}[]", Default: null) { Nested = Create($"{name}Type", random, depth + 1) };

        string type = Scalars[random.Next(Scalars.Length)];
        string other = type switch { "bool" => "true", "string" => "\"tea\"", "Level" => "Level.Last", "Level[]" => "default", _ => "5" };
        return new(name, type, random.GetItems<string?>([null, "default", other], 1)[0]) { IsProperty = random.Next(2) == 0 };
    }
}

/// <summary>A member of a <see cref="GeneratedType"/>. It is mandatory if it has no default value.</summary>
internal sealed record GeneratedMember(string Name, string TypeFormat, string? Default)
{
    internal GeneratedType? Nested { get; init; }

    internal bool IsProperty { get; init; }

    internal bool IsInitialized => IsProperty && Default is not null;

    internal string Type => TypeFormat.Replace("{0}", Nested?.Name, StringComparison.Ordinal);
}
