// Shows how the work stands: a row for each queue, for the outbox, and for received messages.
import { addressOf } from "./address.js";
import { byId, cell, duration, element, list, number, setText } from "./elements.js";
import { kinds, nameOfQueue } from "./kinds.js";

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
    name: queue.name ? `Queue ${queue.name}` : nameOfQueue(""),
    note: describeWaiting(queue),
    counts: queue,
    seconds: queue.oldestDue && Math.max(0, (Date.now() - new Date(queue.oldestDue)) / 1000),
  }));
}

function describeWaiting({ waiting, retried, due, blocked }) {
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
  return element("tr", {},
    element("td", { className: "wide" }, element("strong", {}, name), element("span")),
    ...columns.map(([state, label]) => cell(label, kinds[view].states.includes(state)
      ? element("a", { href: addressOf(view, { state, queue }) })
      : element("span"))),
    cell("Longest wait"));
}

function showRow(row, { name, note, counts, seconds }, isOld) {
  const [first, ...cells] = row.children;
  row.className = isOld ? "old" : "";
  setText(first.lastChild, isOld ? counts ? "These figures are old" : "Not counted yet" : note || "");
  columns.forEach(([state, label], index) => {
    const [figure, value] = [cells[index].firstChild, counts?.[state]];
    setText(figure, !counts ? "?" : Number.isInteger(value) ? number(value) : "–");
    figure.className = value > 0 ? state : "none";
    cells[index].className = figure.textContent === "–" ? "unused" : "";
    figure.title = `${name}: ${label.toLowerCase()}`;
  });
  setText(cells.at(-1), Number.isFinite(seconds) ? duration(seconds) : "–");
  cells.at(-1).className = Number.isFinite(seconds) ? "" : "unused";
}
