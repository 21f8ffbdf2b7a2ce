using System.Reflection;
using System.Runtime.CompilerServices;

// Compiles every method of one package, and prints each type that needs a missing assembly.
const BindingFlags Declared = BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic
    | BindingFlags.Instance | BindingFlags.Static;
Assembly package = Assembly.Load(args[0]);
SortedSet<string> broken = new(StringComparer.Ordinal);
Type?[] types;
try
{
    types = package.GetTypes();
}
catch (ReflectionTypeLoadException failure)
{
    types = failure.Types;
    broken.UnionWith(failure.LoaderExceptions.Select(each => $"a type that needs {(each as FileNotFoundException)?.FileName?.Split(',')[0]}"));
}

foreach (Type type in types.OfType<Type>())
{
    try
    {
        foreach (MethodBase method in type.GetMethods(Declared).Concat<MethodBase>(type.GetConstructors(Declared)))
            Compile(method);
    }
    catch (Exception failure) when (failure is FileNotFoundException or TypeLoadException or MissingMemberException)
    {
        broken.Add(type.FullName!.Split('+')[0]);
    }
}

foreach (string name in broken)
    Console.WriteLine($"{args[0]}: {name}");

// A generic method is compiled only with its type arguments, so it is not checked.
static void Compile(MethodBase method)
{
    if (!method.ContainsGenericParameters && method.GetMethodBody() is not null)
        RuntimeHelpers.PrepareMethod(method.MethodHandle);
}
