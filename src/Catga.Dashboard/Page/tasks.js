// Shows which node has which key of the keyed tasks. Operators can move, pause and resume a key.
import { queryOf } from "./address.js";
import { press } from "./connection.js";
import { byId, count, element, list, number, setText, visible } from "./elements.js";

const mostShown = 40;
const isReadOnly = document.body.dataset.access === "read";
let places = [];
let chosen = null;

export function showKeyedTasks(tasks) {
  byId("tasks-panel").hidden = !tasks;
  places = tasks?.places ?? [];
  byId("no-tasks").hidden = places.length > 0;
  byId("key-hint").hidden = isReadOnly || places.length === 0;
  byId("key-search").oninput = showPlaces;
  byId("key-search").hidden = !byId("key-search").value && !places.some(place => place.keys.length > mostShown);
  showPlaces();
  showChosen();
}

function showPlaces() {
  const sought = byId("key-search").value.trim().toLowerCase();
  list(byId("tasks"), places, place => `${place.task}/${place.node}`,
    () => element("li", {}, element("strong"), element("span")),
    (row, { task, node, keys, paused = [] }) => {
      // Paused keys come first, so that none is hidden among the others.
      const found = [...new Set([...paused, ...keys])].filter(key => key.toLowerCase().includes(sought));
      const shown = found.slice(0, mostShown)
        .map(key => ({ key, isPaused: paused.includes(key), isChosen: chosen?.task === task && chosen.key === key }));
      const rest = sought && found.length === 0 ? "No matching keys"
        : found.length > mostShown ? ` and ${number(found.length - mostShown)} more` : "";
      setText(row.firstChild, `${task} on ${node}: ${count(keys.length, "key")}`);
      const content = JSON.stringify([shown, rest]);
      if (row.dataset.content !== content) {
        row.dataset.content = content;
        const buttons = shown.flatMap((each, index) => [index > 0 ? " " : "", createKey(task, each)]);
        row.lastChild.replaceChildren(...buttons, rest);
      }
    });
}

const createKey = (task, { key, isPaused, isChosen }) => element("button", {
  type: "button",
  className: isPaused ? "key paused" : "key",
  disabled: isReadOnly,
  ariaCurrent: isChosen ? "true" : null,
  onclick: () => {
    chosen = { task, key };
    showPlaces();
    showChosen();
    byId("key-pause").focus();
  },
}, element("bdi", {}, visible(key)), isPaused ? " (paused)" : "");

function showChosen() {
  const place = chosen && places.find(each => each.task === chosen.task && each.keys.includes(chosen.key));
  byId("key-actions").hidden = !place;
  if (!place)
    return;

  const { task, key } = chosen;
  const name = `The key ${visible(key)}`;
  const path = (action, node) => `keys/${action}?${queryOf({ name: task, key, node })}`;
  setText(byId("key-name"), `${task}: ${visible(key)}`);
  const pause = byId("key-pause");
  const isPaused = place.paused?.includes(key);
  setText(pause, isPaused ? "Resume key" : "Pause key");
  pause.onclick = () => isPaused
    ? press(pause, path("resume"), `${name} is running again.`)
    : press(pause, path("pause"), `${name} is paused.`);
  const others = places.filter(each => each.task === task && each !== place).map(each => each.node);
  list(byId("key-moves"), others, node => `${node}/${task}/${key}`, node => element("button", {
    type: "button",
    onclick: event => press(event.target, path("move", node), `${name} has moved to ${node}.`),
  }, `Move to ${node}`));
}
