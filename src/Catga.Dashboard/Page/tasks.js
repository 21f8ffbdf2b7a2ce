// Shows which node has which key of the tasks that run once for each key.
import { byId, count, element, list, number, setText } from "./elements.js";

const mostShown = 40;
let places = [];

export function showKeyedTasks(tasks) {
  byId("tasks-panel").hidden = !tasks;
  places = tasks?.places ?? [];
  byId("no-tasks").hidden = places.length > 0;
  byId("key-search").oninput = showPlaces;
  byId("key-search").hidden = !byId("key-search").value && !places.some(place => place.keys.length > mostShown);
  showPlaces();
}

function showPlaces() {
  const sought = byId("key-search").value.trim().toLowerCase();
  list(byId("tasks"), places, place => `${place.task}/${place.node}`,
    () => element("li", {}, element("strong"), element("span")),
    (row, { task, node, keys }) => {
      const found = keys.filter(key => key.toLowerCase().includes(sought));
      const more = found.length > mostShown ? ` and ${number(found.length - mostShown)} more` : "";
      setText(row.firstChild, `${task} on ${node}: ${count(keys.length, "key")}`);
      const shown = found.slice(0, mostShown).join(", ") + more;
      setText(row.lastChild, sought && found.length === 0 ? "No such key" : shown);
    });
}
