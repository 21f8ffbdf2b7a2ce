using System;
using Microsoft.EntityFrameworkCore.Migrations;

#nullable disable

namespace TeamTasks.Infrastructure.Migrations.Sqlite
{
    /// <inheritdoc />
    public partial class Queues : Migration
    {
        /// <inheritdoc />
        protected override void Up(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.CreateTable(
                name: "CatgaWork",
                columns: table => new
                {
                    Id = table.Column<Guid>(type: "TEXT", nullable: false),
                    Queue = table.Column<string>(type: "TEXT", maxLength: 64, nullable: false),
                    Stage = table.Column<int>(type: "INTEGER", nullable: false),
                    State = table.Column<int>(type: "INTEGER", nullable: false),
                    Retried = table.Column<int>(type: "INTEGER", nullable: false),
                    Job = table.Column<string>(type: "TEXT", maxLength: 200, nullable: true),
                    Message = table.Column<string>(type: "TEXT", maxLength: -1, nullable: false),
                    Content = table.Column<string>(type: "TEXT", maxLength: -1, nullable: false),
                    Headers = table.Column<string>(type: "TEXT", maxLength: -1, nullable: true),
                    Caller = table.Column<string>(type: "TEXT", maxLength: -1, nullable: true),
                    TraceParent = table.Column<string>(type: "TEXT", maxLength: -1, nullable: true),
                    Key = table.Column<string>(type: "TEXT", maxLength: 64, nullable: true),
                    HoldsKey = table.Column<bool>(type: "INTEGER", nullable: false),
                    HasOwnId = table.Column<bool>(type: "INTEGER", nullable: false),
                    DueAt = table.Column<DateTime>(type: "TEXT", nullable: false),
                    StartAt = table.Column<DateTime>(type: "TEXT", nullable: false),
                    Starts = table.Column<int>(type: "INTEGER", nullable: false),
                    Failures = table.Column<int>(type: "INTEGER", nullable: false),
                    Worker = table.Column<string>(type: "TEXT", maxLength: 64, nullable: true),
                    Node = table.Column<string>(type: "TEXT", maxLength: -1, nullable: true),
                    BeganAt = table.Column<DateTime>(type: "TEXT", nullable: true),
                    EndedAt = table.Column<DateTime>(type: "TEXT", nullable: true),
                    Error = table.Column<string>(type: "TEXT", maxLength: -1, nullable: true),
                    StackTrace = table.Column<string>(type: "TEXT", maxLength: -1, nullable: true),
                    Version = table.Column<long>(type: "INTEGER", nullable: false)
                },
                constraints: table =>
                {
                    table.PrimaryKey("PK_CatgaWork", x => x.Id);
                });

            migrationBuilder.CreateTable(
                name: "CatgaWorkers",
                columns: table => new
                {
                    Name = table.Column<string>(type: "TEXT", maxLength: 100, nullable: false),
                    Progress = table.Column<string>(type: "TEXT", maxLength: -1, nullable: true),
                    SilentMilliseconds = table.Column<int>(type: "INTEGER", nullable: false),
                    Version = table.Column<long>(type: "INTEGER", nullable: false)
                },
                constraints: table =>
                {
                    table.PrimaryKey("PK_CatgaWorkers", x => x.Name);
                });

            migrationBuilder.CreateIndex(
                name: "IX_CatgaWork_Job_DueAt",
                table: "CatgaWork",
                columns: new[] { "Job", "DueAt" });

            migrationBuilder.CreateIndex(
                name: "IX_CatgaWork_Key_Stage_StartAt",
                table: "CatgaWork",
                columns: new[] { "Key", "Stage", "StartAt" });

            migrationBuilder.CreateIndex(
                name: "IX_CatgaWork_Stage_Queue_StartAt",
                table: "CatgaWork",
                columns: new[] { "Stage", "Queue", "StartAt" });

            migrationBuilder.CreateIndex(
                name: "IX_CatgaWork_State_Retried_StartAt_Queue_Stage",
                table: "CatgaWork",
                columns: new[] { "State", "Retried", "StartAt", "Queue", "Stage" });
        }

        /// <inheritdoc />
        protected override void Down(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.DropTable(
                name: "CatgaWork");

            migrationBuilder.DropTable(
                name: "CatgaWorkers");
        }
    }
}
