#pragma warning disable SA1200
using System.ComponentModel;

using MediatR;

namespace Styled;

/// <summary>Marks a request whose response is logged.</summary>
[Description("The file does not need its second directive.")]
public interface ILogged
{
}
