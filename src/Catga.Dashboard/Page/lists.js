// Lists the runs or the messages that a search finds.
import { showActs, showActsForAll } from "./acts.js";
import { addressOf, queryOf } from "./address.js";
import { ask } from "./connection.js";
import { byId, count, element, list, number, setText, shortName, showText, showTime, time } from "./elements.js";
import { createActivity, nameOfItem, showActivity, showState } from "./items.js";
import { kinds, nameOfQueue, nameOfState } from "./kinds.js";
import { keepReading, readAgain } from "./reading.js";

const partSize = 50;
const input = byId("search-text");
let shown;
let latest;

export function showList(view, { state = "failed", text, queue, name, batch, from }) {
  const search = { state: state || "failed", text: text?.trim() || undefined, queue, name, batch, from };
  shown = { view, search };
  setText(byId("list-title"), kinds[view].title);
  input.value = search.text ?? "";
  showFilters();
  showCounts(latest);
  showPart({ items: [], acts: [], next: null }, "Loading…");
  showText(byId("list-failure"), null);
  let isFirst = true;
  keepReading(async signal => {
    await read(view, search, signal, isFirst);
    isFirst = false;
  });
}

// Returns the address of the last search in a view; null if the last one was in another view.
export const findLastSearch = view => shown?.view === view ? addressOf(view, shown.search) : null;

// Shows the links to the states. Their counts cover the whole queue, so a search has none.
export function showCounts(snapshot) {
  latest = snapshot;
  if (!shown)
    return;
  const { view, search } = shown;
  const isFiltered = search.text || search.name || search.batch;
  const counts = snapshot && !isFiltered ? kinds[view].count(snapshot, search.queue) : null;
  list(byId("states"), kinds[view].states, state => `${view} ${state}`,
    state => element("a", {},
      state === "failed" && view !== "runs" ? "Dead letters" : nameOfState(state), " ", element("span")),
    (link, state) => {
      link.href = addressOf(view, { ...search, state, from: null });
      link.ariaCurrent = state === search.state ? "true" : null;
      setText(link.lastChild, Number.isInteger(counts?.[state]) ? number(counts[state]) : "");
    });
}

function showFilters() {
  const { view, search } = shown;
  const filters = [
    search.queue !== undefined && ["queue", nameOfQueue(search.queue)],
    search.name && ["name", shortName(search.name)],
    search.batch && ["batch", `Batch: ${search.batch}`],
  ].filter(Boolean);
  byId("filters").replaceChildren(...filters.map(([key, label]) => element("a", {
    className: "pill",
    href: addressOf(view, { ...search, [key]: null, from: null }),
    ariaLabel: `Remove the filter ${label}`,
  }, `${label} ×`)));
}

// A node searches a large outbox for a second, and then says where the search continues.
async function read(view, search, signal, showsSteps) {
  const items = [];
  for (let from = search.from, searched = 0; ;) {
    const { value: part, failure } = await ask(`lists/${view}?${queryOf({ ...search, from })}`, { signal });
    if (signal.aborted)
      return;
    showText(byId("list-failure"), failure && `The list cannot be read. ${failure}`);
    if (failure)
      return showPart({ items: [], acts: [], next: null }, "");
    items.push(...part.items);
    part.next ??= part.after ?? null;
    if (!part.searched || items.length >= partSize)
      return showPart({ ...part, items }, describe(items.length, part));
    [from, searched] = [part.next, searched + part.searched];
    if (showsSteps)
      showPart({ items, acts: [], next: null }, `Searched ${count(searched, "message")} so far…`);
  }
}

function describe(found, { next, limit }) {
  const { view, search: { state, text, name, queue, batch, from } } = shown;
  const { noun } = kinds[view];
  if (found > 0)
    return `${count(found, noun)}${next !== null || from ? " on this page" : ""}. ${limit ?? ""}`;
  const none = {
    failed: `There are no failed ${noun}s.`,
    retried: `No ${noun}s are being retried.`,
    running: `No ${noun}s are in progress.`,
    waiting: `No ${noun}s are waiting.`,
  }[state];
  return limit ? `Nothing was found. ${limit}`
    : text || name || batch || from || queue !== undefined || !none ? "Nothing was found." : none;
}

function showPart({ items, acts, next }, status) {
  const { view, search } = shown;
  setText(byId("list-status"), status.trim());
  list(byId("items"), items, item => item.id, createItem, showItem);
  showActsForAll(byId("all-acts"), view, items.length > 0 ? acts : [], search);
  guardActsForAll();
  byId("first-part").hidden = !search.from;
  byId("first-part").href = addressOf(view, { ...search, from: null });
  byId("next-part").hidden = next === null;
  byId("next-part").href = addressOf(view, { ...search, from: next });
}

function createItem(item) {
  return element("li", {},
    element("div", { className: "what" },
      element("a", { href: `#${shown.view}/${item.id}`, title: item.name }, nameOfItem(item)), " ", element("span"),
      element("p", { className: "about" }, element("span"), time())),
    element("div", { className: "why" }, element("p", { className: "error" }), createActivity(), element("code")),
    element("div", { className: "buttons" }));
}

function showItem(row, item) {
  const [what, why, buttons] = row.children;
  const [, pill, about] = what.children;
  showState(pill, item.state);
  pill.hidden = item.state.toLowerCase() === shown.search.state;
  const handlers = item.handlers && `in ${item.handlers.split(", ").map(shortName).join(", ")}`;
  const place = item.place?.replace(/^(queue|key) /, "$1: ");
  const tenant = item.tenant && `tenant: ${item.tenant}`;
  const batch = item.batch && !shown.search.batch && `batch: ${item.batch}`;
  const attempts = item.attempts > 0 && count(item.attempts, "attempt");
  setText(about.firstChild,
    [tenant, handlers, place, batch, attempts, item.time && `${item.time.label} `].filter(Boolean).join(" · "));
  if (item.time)
    showTime(about.lastChild, item.time.at);
  showText(why.firstChild, item.error);
  showActivity(why.children[1], item);
  setText(why.lastChild, item.content);
  showActs(buttons, shown.view, item);
}

// After the operator edits the search text, bulk actions must not apply to the results of the old search.
function guardActsForAll() {
  byId("all-acts").hidden = input.value.trim() !== (shown.search.text ?? "");
}

input.oninput = guardActsForAll;
byId("search").onsubmit = event => {
  event.preventDefault();
  const text = input.value.trim() || undefined;
  if (text === shown.search.text && !shown.search.from)
    readAgain();
  else
    location.hash = addressOf(shown.view, { ...shown.search, text, from: null });
};
byId("next-part").onclick = () => scrollTo(0, 0);
