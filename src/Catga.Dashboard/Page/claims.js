// Shows which node has claimed which keys.
import { byId, count, element, list, number, setText, visible } from "./elements.js";

const mostShown = 40;

export function showClaims(claims) {
  const search = byId("claim-search");
  byId("claims-panel").hidden = !claims;
  byId("no-claims").hidden = claims?.length > 0;
  search.hidden = !search.value && !claims?.some(place => place.count > mostShown);
  search.oninput = () => showClaims(claims);

  const sought = search.value.trim().toLowerCase();
  list(byId("claims"), claims ?? [], place => `${place.name}/${place.node}`,
    () => element("li", {}, element("strong"), element("span")),
    (row, place) => {
      const found = place.keys.filter(key => key.toLowerCase().includes(sought));
      const content = JSON.stringify([found.slice(0, mostShown), describeRest(place, found, sought)]);
      setText(row.firstChild, `${place.name} on ${place.node}: ${count(place.count, "key")}`);
      if (row.dataset.content !== content) {
        row.dataset.content = content;
        const [shown, rest] = JSON.parse(content);
        const keys = shown.flatMap((key, index) => [index > 0 ? ", " : "", element("bdi", {}, visible(key))]);
        row.lastChild.replaceChildren(...keys, rest);
      }
    });
}

// The leader lists only the first keys of each node.
function describeRest(place, found, sought) {
  const more = (sought ? found.length : place.count) - mostShown;
  const scope = sought && place.count > place.keys.length ? ` among the first ${number(place.keys.length)}` : "";
  return (found.length === 0 ? "No matching keys" : more > 0 ? ` and ${number(more)} more` : "") + scope;
}
