using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Compares the fields of an object with those of an earlier copy. Reflection would box each value.</summary>
internal sealed class FieldComparer(FieldInfo[] fields)
{
    private Func<object, object, bool>? _compare;

    /// <summary>Whether the fields have the same references and bits. Equal times can have different offsets.</summary>
    internal bool AreSame(object target, object copy) => (_compare ??= Compile())(target, copy);

    private static bool HaveSameBits<T>(T one, T other) =>
        MemoryMarshal.CreateReadOnlySpan(ref Unsafe.As<T, byte>(ref one), Unsafe.SizeOf<T>())
            .SequenceEqual(MemoryMarshal.CreateReadOnlySpan(ref Unsafe.As<T, byte>(ref other), Unsafe.SizeOf<T>()));

    private Func<object, object, bool> Compile()
    {
        ParameterExpression target = Expression.Parameter(typeof(object));
        ParameterExpression copy = Expression.Parameter(typeof(object));
        Expression all = fields.Select(Compare).Aggregate((Expression)Expression.Constant(true), Expression.AndAlso);
        return Expression.Lambda<Func<object, object, bool>>(all, target, copy).Compile();

        Expression Compare(FieldInfo field)
        {
            Expression now = Expression.Field(Expression.Convert(target, field.DeclaringType!), field);
            Expression before = Expression.Field(Expression.Convert(copy, field.DeclaringType!), field);
            return field.FieldType.IsValueType
                ? Expression.Call(typeof(FieldComparer), nameof(HaveSameBits), [now.Type], now, before)
                : Expression.ReferenceEqual(now, before);
        }
    }
}
