using Catga.Raft.Hosting.Format;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Transport;

namespace Catga.Raft.Tests.Hosting.Codec;

/// <summary>Encoded messages decode unchanged, and malformed input is rejected.</summary>
public sealed class MessageCodecTests
{
    public static TheoryData<int> Numbers => [.. Enumerable.Range(0, SampleMessages.Messages.Count)];

    [Theory]
    [MemberData(nameof(Numbers))]
    public void Every_message_survives_a_round_trip(int number)
    {
        object message = SampleMessages.Messages[number];

        ByteReader reader = new(SampleMessages.Encode(message));
        object read = MessageCodec.Read(ref reader);

        Assert.Equal(SampleMessages.Describe(message), SampleMessages.Describe(read));
        Assert.Equal(message.GetType(), read.GetType());
        Assert.Equal(0, reader.Remaining);
    }

    [Fact]
    public void The_samples_have_every_kind_of_message()
    {
        IEnumerable<Type> kinds = typeof(RaftMessage).Assembly.GetTypes().Concat(typeof(FormationMessage).Assembly.GetTypes())
            .Where(type => !type.IsAbstract && (type.IsSubclassOf(typeof(RaftMessage)) || type.IsSubclassOf(typeof(FormationMessage))));

        Assert.Empty(kinds.Except(SampleMessages.Messages.Select(message => message.GetType())));
    }

    [Theory]
    [MemberData(nameof(Numbers))]
    public void A_truncated_message_is_rejected(int number)
    {
        byte[] whole = SampleMessages.Encode(SampleMessages.Messages[number]);

        for (int length = 0; length < whole.Length; length++)
        {
            byte[] part = whole[..length];
            Assert.Throws<InvalidDataException>(() => Read(part));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(16)]
    [InlineData(255)]
    public void An_unknown_message_kind_is_rejected_with_its_number(byte kind)
    {
        InvalidDataException refusal = Assert.Throws<InvalidDataException>(() => Read([kind, 1, 1, 1, 1, 1, 1]));

        Assert.Contains($"kind {kind}", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Mutated_messages_are_decoded_or_rejected_without_an_unexpected_exception()
    {
        Random random = new(20261126);
        byte[][] good = [.. SampleMessages.Messages.Select(SampleMessages.Encode)];
        int refused = 0;

        for (int round = 0; round < 100_000; round++)
        {
            byte[] changed = [.. good[random.Next(good.Length)]];
            for (int times = random.Next(1, 4); times > 0; times--)
                changed[random.Next(changed.Length)] = (byte)random.Next(256);
            try
            {
                Read(changed);
            }
            catch (InvalidDataException)
            {
                refused++;
            }
        }

        Assert.InRange(refused, 10_000, 99_999);
    }

    [Fact]
    public void A_count_that_exceeds_the_input_is_rejected_without_a_large_allocation()
    {
        // An append that declares 16,000 entries but contains none, and a command that declares two gigabytes.
        byte[] entries = [1, 1, 0, 0, 0x80, 0x7D];
        byte[] command = [1, 1, 0, 0, 1, (byte)EntryKind.Command, 1, 1, 0xFF, 0xFF, 0xFF, 0xFF, 7];
        Assert.Throws<InvalidDataException>(() => Read(entries));
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Throws<InvalidDataException>(() => Read(entries));
        Assert.Throws<InvalidDataException>(() => Read(command));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 16 * 1024);
    }

    [Fact]
    public void Commands_are_not_copied()
    {
        AppendEntries message = (AppendEntries)SampleMessages.Messages[1];
        byte[] bytes = SampleMessages.Encode(message);

        AppendEntries read = (AppendEntries)Read(bytes);
        Array.Clear(bytes);

        Assert.Equal("000000", Convert.ToHexString(read.Entries[1].Command.Span));
    }

    [Fact]
    public void A_configuration_with_two_incarnations_of_one_node_is_rejected()
    {
        ByteWriter writer = new();
        writer.Number(1);
        writer.Number(2);
        foreach (ulong incarnation in (ulong[])[1, 2])
        {
            writer.Member(new MemberId("a", incarnation));
            writer.Flag(false);
        }

        writer.Number(0);
        byte[] bytes = writer.ToArray();

        Assert.Throws<InvalidDataException>(() =>
        {
            ByteReader reader = new(bytes);
            reader.Configuration();
        });
    }

    [Fact]
    public void A_name_that_is_too_long_is_rejected_before_it_is_sent()
    {
        ClusterConfiguration members = new([new MemberId(new string('x', 1025), 1)]);

        Assert.Throws<InvalidDataException>(
            () => SampleMessages.Encode(new FormationMessage.Ready(new Founding(new SnapshotPoint(default, default, members), null))));
    }

    private static object Read(byte[] bytes)
    {
        ByteReader reader = new(bytes);
        return MessageCodec.Read(ref reader);
    }
}
