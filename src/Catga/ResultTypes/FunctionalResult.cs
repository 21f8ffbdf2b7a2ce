using System.Reflection;

namespace Catga.ResultTypes;

/// <summary>The results of the package CSharpFunctionalExtensions.</summary>
internal sealed class FunctionalResult(Type type) : ResultType(type)
{
    internal override bool LacksValue(object result, PropertyInfo member) =>
        member.Name == (Read(result, "IsFailure") is true ? "Value" : "Error");

    protected override CatgaError? ReadError(object result) =>
        Read(result, "IsFailure") is true ? Describe(Read(result, "Error")) : null;
}
