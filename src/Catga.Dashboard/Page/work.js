// Shows the status of background work: a row for each queue, for the outbox, and for received messages. Operators can
// pause, resume and stop a queue.
import { changeAll } from "./acts.js";
import { addressOf } from "./address.js";
import { press } from "./connection.js";
import { byId, cell, duration, element, list, number, setText } from "./elements.js";
import { batchQueue, kinds, nameOfQueue } from "./kinds.js";

const columns = [["waiting", "Waiting"], ["running", "Running"], ["retried", "Being retried"], ["failed", "Failed"]];

export function showWork(snapshot) {
  const rows = [...describeQueues(snapshot), ...describeMessages(snapshot)];
  byId("queues-panel").hidden = rows.length === 0;
  list(byId("queues"), rows, row => `${row.view} ${row.queue}`, createRow,
    (row, figures) => showRow(row, figures, snapshot.unknown.includes(figures.view)));
}

function describeQueues(snapshot) {
  if (!kinds.runs.has(snapshot))
    return [];
  if (!snapshot.runs?.queues.length)
    return [{ view: "runs", name: "Runs", counts: kinds.runs.count(snapshot) }];
  return snapshot.runs.queues.map(queue => ({
    view: "runs",
    queue: queue.name,
    name: nameOfQueue(queue.name),
    note: [queue.pausedAt && "Paused", describeWaiting(queue)].filter(Boolean).join(" · "),
    counts: queue,
    seconds: queue.oldestDue && Math.max(0, (Date.now() - new Date(queue.oldestDue)) / 1000),
  }));
}

function describeWaiting({ name, waiting, retried, due, blocked }) {
  if (name === batchQueue)
    return "";
  const later = waiting + retried - due - blocked;
  return [[due, "due"], [blocked, "blocked by their keys"], [later, "scheduled"]]
    .filter(([runs]) => runs > 0).map(([runs, words]) => `${number(runs)} ${words}`).join(" · ");
}

function describeMessages(snapshot) {
  const { outbox } = snapshot;
  const note = outbox?.published > 0 && `${number(outbox.published)} published`;
  return [{ view: "outbox", note, seconds: outbox?.oldestSeconds }, { view: "received" }]
    .filter(({ view }) => kinds[view].has(snapshot))
    .map(row => ({ ...row, name: kinds[row.view].title, counts: kinds[row.view].count(snapshot) }));
}

function createRow({ view, queue, name }) {
  const title = queue === batchQueue ? element("a", { href: addressOf(view, { state: "all", queue }) }, name) : name;
  return element("tr", {},
    element("td", { className: "wide" }, element("strong", {}, title), element("span")),
    ...columns.map(([state, label]) => cell(label, kinds[view].states.includes(state)
      ? element("a", { href: addressOf(view, { state, queue }) })
      : element("span"))),
    cell("Longest wait"),
    element("td", {}, queue ? element("div", { className: "buttons" }) : ""));
}

// A pause does not hold up a batch, so its row offers only to end one that an earlier release has accepted.
function showButtons(container, queue, { pausedAt, heldUntil, waiting, running, retried }) {
  const buttons = [waiting + running + retried > 0 && "stop", (queue !== batchQueue || pausedAt) && "pause"];
  list(container, buttons.filter(Boolean), kind => kind, () => element("button", { type: "button" }),
    (button, kind) => kind === "stop" ? showStop(button, queue) : showPause(button, queue, pausedAt, heldUntil));
}

function showStop(button, queue) {
  setText(button, "Stop all");
  button.ariaLabel = `Stop all runs in the ${queue} queue`;
  button.onclick = () => changeAll(button, "runs", "Stop", { state: "all", queue });
}

function showPause(button, queue, isPaused, isHeld) {
  const resumed = `The "${queue}" queue was resumed.`
    + (isHeld ? ' The run that held it still waits. To start it, find it and select "Start now" or "Retry".' : "");
  setText(button, isPaused ? "Resume" : "Pause");
  button.ariaLabel = `${button.textContent} the ${queue} queue`;
  button.onclick = () => isPaused
    ? press(button, `queues/resume?name=${encodeURIComponent(queue)}`, resumed)
    : press(button, `queues/pause?name=${encodeURIComponent(queue)}`, `The "${queue}" queue is paused.`);
}

function showRow(row, { queue, name, note, counts, seconds }, isOld) {
  const [first, ...cells] = row.children;
  row.className = isOld ? "old" : "";
  setText(first.lastChild, isOld ? counts ? "These figures are out of date" : "Not counted yet" : note || "");
  columns.forEach(([state, label], index) => {
    const [figure, value] = [cells[index].firstChild, queue === batchQueue && index > 0 ? null : counts?.[state]];
    setText(figure, !counts ? "?" : Number.isInteger(value) ? number(value) : "–");
    figure.className = value > 0 ? state : "none";
    cells[index].className = figure.textContent === "–" ? "unused" : "";
    figure.title = `${name}: ${label.toLowerCase()}`;
  });
  if (queue)
    showButtons(row.querySelector(".buttons"), queue, counts);
  setText(cells.at(-2), Number.isFinite(seconds) ? duration(seconds) : "–");
  cells.at(-2).className = Number.isFinite(seconds) ? "" : "unused";
}
