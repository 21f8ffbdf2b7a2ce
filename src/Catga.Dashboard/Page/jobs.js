// Shows the jobs. Operators can run, pause and resume a job.
import { addressOf } from "./address.js";
import { press } from "./connection.js";
import { byId, cell, element, list, setText, shortName, showTime, time } from "./elements.js";

let latest;

export function showJobs(jobs) {
  byId("jobs").hidden = jobs === null;
  if (jobs === null)
    return;
  latest = new Map(jobs.jobs.map(job => [job.name, job]));
  byId("no-jobs").hidden = jobs.jobs.length > 0;
  byId("jobs-table").hidden = jobs.jobs.length === 0;
  byId("more-jobs").hidden = !jobs.hasMore;
  list(byId("jobs-rows"), jobs.jobs, job => job.name, createJob, showJob);
}

// A job without a name uses the name of its command.
const nameOf = (job, command) => job && job !== command ? job : shortName(command);

function createJob({ name, command, tenant }) {
  // The stored name of a tenant's job begins with "tenant/" and a hash.
  const shown = tenant ? `${name.split("/").slice(2).join("/")} (tenant ${tenant})` : nameOf(name, command);
  const path = action => `jobs/${action}?name=${encodeURIComponent(name)}`;
  const run = element("button", { type: "button", ariaLabel: `Run ${shown} now` }, "Run now");
  run.onclick = () => press(run, path("run"), `${shown} was triggered.`);
  const pause = element("button", { type: "button" });
  pause.onclick = () => latest.get(name).isPaused
    ? press(pause, path("resume"), `${shown} was resumed.`)
    : press(pause, path("pause"), `${shown} is paused.`);
  const runs = element("a", { href: addressOf("runs", { state: "all", name }), title: `All runs of ${name}` }, shown);
  return element("tr", {},
    element("td", { className: "wide" }, element("strong", {}, runs), element("span")),
    cell("Last run", element("a"), " ", time()),
    cell("Next run", time()),
    element("td", {}, element("div", { className: "buttons" }, run, pause)));
}

function showJob(row, { name, command, schedule, timeZone, isPaused, nextRun, lastRun }) {
  const [job, last, next, actions] = row.children;
  setText(job.lastChild, describeSchedule(schedule, timeZone));
  const isRetried = lastRun?.state === "Waiting" && lastRun.attempts > 0;
  setText(last.firstChild, isRetried ? "Being retried" : lastRun?.state.replace("Cancelled", "Stopped") ?? "–");
  last.firstChild.className = lastRun?.state === "Failed" ? "failed" : isRetried ? "retried" : "";
  if (lastRun)
    last.firstChild.href = `#runs/${lastRun.id}`;
  last.firstChild.title = lastRun?.error ?? "";
  showOptionalTime(last.lastChild, lastRun?.at);
  showOptionalTime(next.lastChild, nextRun, isPaused ? "Paused" : "–");
  const pause = actions.querySelector("button:last-child");
  setText(pause, isPaused ? "Resume" : "Pause");
  pause.ariaLabel = `${isPaused ? "Resume" : "Pause"} ${nameOf(name, command)}`;
}

// A schedule is a cron expression, or an interval in the form of a TimeSpan, such as "1.12:00:00".
function describeSchedule(schedule, timeZone) {
  const interval = schedule.match(/^(?:(\d+)\.)?(\d+):(\d+)(?::([\d.]+))?$/);
  if (!interval)
    return `Schedule: ${schedule} (${timeZone})`;
  const parts = ["day", "hour", "minute", "second"]
    .map((unit, index) => [Number(interval[index + 1]), unit]).filter(([value]) => value > 0);
  return `Every ${parts.map(([value, unit]) => `${value} ${unit}${value === 1 ? "" : "s"}`).join(" ")}`;
}

function showOptionalTime(target, value, otherwise = "") {
  if (value)
    showTime(target, value);
  else
    setText(target, otherwise);
}
