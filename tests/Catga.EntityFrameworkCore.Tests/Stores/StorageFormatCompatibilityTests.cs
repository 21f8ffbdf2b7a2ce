using Catga.EntityFrameworkCore.Tables;

namespace Catga.EntityFrameworkCore.Tests.Stores;

/// <summary>Replicas of earlier releases read and write these values.</summary>
public sealed class StorageFormatCompatibilityTests
{
    [Theory]
    [InlineData(null, null, null, null)]
    [InlineData("failed", null, null, "failed")]
    [InlineData("failed", "at Main", null, "failed\n\u001eat Main\n\u001e")]
    [InlineData("failed", null, "00-1", "failed\n\u001e\n\u001e00-1")]
    [InlineData("failed", "at Main", "00-1", "failed\n\u001eat Main\n\u001e00-1")]
    public void The_error_column_also_stores_the_stack_trace_and_the_trace_parent(
        string? error, string? stackTrace, string? traceParent, string? column)
    {
        PackedRunError packed = new(error, stackTrace, traceParent);

        Assert.Equal(column, packed.Format());
        Assert.Equal(packed, PackedRunError.Parse(column));
    }

    [Fact]
    public void The_kinds_of_fence_rows_keep_their_names() => Assert.Equal(
        "outbox jobs service service/ receiver/ process/ application/ task/ handler/ catga/key/ bus/ probe/",
        string.Join(
            ' ', FenceName.Outbox, FenceName.Jobs, FenceName.TableOwner, FenceName.ServiceName, FenceName.Receiver,
            FenceName.Process, FenceName.Application, FenceName.OwnedKey, FenceName.Handler, FenceName.KeyLock,
            FenceName.Bus, FenceName.Probe));
}
