using System.Reflection;
using System.Reflection.Emit;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>An instruction of a compiled method.</summary>
/// <param name="Offset">The position in the method.</param>
/// <param name="Code">The operation.</param>
/// <param name="Operand">A metadata token, the index of a variable, or the offset of a branch target.</param>
internal sealed record Instruction(int Offset, OpCode Code, int Operand)
{
    private const byte TwoBytePrefix = 0xFE;

    private static readonly Dictionary<short, OpCode> Codes =
        typeof(OpCodes).GetFields().Select(each => (OpCode)each.GetValue(null)!).ToDictionary(code => code.Value);

    /// <summary>The name that all short forms of the operation share, such as <c>ldloc</c>.</summary>
    internal string Operation => Code.Name!.Split('.')[0];

    /// <summary>How many values an instruction other than a call takes from the stack.</summary>
    internal int Pops => Code.StackBehaviourPop is StackBehaviour.Pop0 or StackBehaviour.Varpop
        ? 0
        : Code.StackBehaviourPop.ToString().Split('_').Length;

    internal static IEnumerable<Instruction> ListOf(MethodBase method)
    {
        byte[] body = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (int offset = 0, next; offset < body.Length; offset = next)
        {
            OpCode code = Codes[(short)(body[offset] == TwoBytePrefix ? 0xFE00 | body[offset + 1] : body[offset])];
            int start = offset + code.Size;
            (int size, int operand) = code.OperandType switch
            {
                // An instruction such as ldloc.2 has its operand in its name.
                OperandType.InlineNone => (0, code.Name![^1] - '0'),
                OperandType.ShortInlineBrTarget => (1, start + 1 + (sbyte)body[start]),
                OperandType.InlineBrTarget => (4, start + 4 + BitConverter.ToInt32(body, start)),
                OperandType.ShortInlineI or OperandType.ShortInlineVar => (1, body[start]),
                OperandType.InlineVar => (2, BitConverter.ToUInt16(body, start)),
                OperandType.InlineI8 or OperandType.InlineR => (8, 0),
                OperandType.InlineSwitch => (4 + (4 * BitConverter.ToInt32(body, start)), 0),
                _ => (4, BitConverter.ToInt32(body, start)),
            };
            next = start + size;
            yield return new(offset, code, operand);
        }
    }
}
