using Catga.SourceGen.Diagnostics;

namespace Catga.SourceGen.Tests.Diagnostics;

public sealed class InvalidCronScheduleTests
{
    [Theory]
    [InlineData("0 3 * * *")]
    [InlineData("*/30 * * * * *")]
    [InlineData("0 8-18/2 * JAN-MAR,12 MON-FRI")]
    [InlineData("0 0 L * ?")]
    [InlineData("0 0 15W * *")]
    [InlineData("0 0 * * MON#2")]
    [InlineData("@daily")]
    [InlineData("00:00:30")]
    [InlineData("1.00:00:00")]
    public void A_schedule_that_Cronos_understands_is_not_reported(string schedule) =>
        Assert.Null(CronExpressionValidator.FindMistake(schedule));

    [Theory]
    [InlineData("0 25 * * *", "\"25\" is no hour, which goes from 0 to 23")]
    [InlineData("60 3 * * *", "\"60\" is no minute, which goes from 0 to 59")]
    [InlineData("0 3 * * MONDAY", "\"MONDAY\" is no day of week, which goes from 0 to 7")]
    [InlineData("0 3 * *", "a cron expression has 5 or 6 fields, and not 4")]
    [InlineData("every night", "a cron expression has 5 or 6 fields, and not 2")]
    [InlineData("0:99", "an interval looks like \"00:00:30\"")]
    [InlineData("00:00:00.1", "the shortest interval is 1 second")]
    public void A_wrong_schedule_is_explained(string schedule, string mistake) =>
        Assert.Equal(mistake, CronExpressionValidator.FindMistake(schedule));
}
