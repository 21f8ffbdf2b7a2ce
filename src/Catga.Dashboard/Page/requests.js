// Shows the requests: charts of the last minute, and a table of the last hour by name.
import { byId, cell, element, list, milliseconds, number, setText, shortName, showTime, time } from "./elements.js";

const chartLength = 60;
const shownAtFirst = 10;
const traffic = [];
let showsAll = false;

export function showRequests({ node, members, requests, forwarded, requestsByName }) {
  showTraffic(requests, forwarded);
  setText(byId("forwarded"), members.length === 0 ? `in one process, on ${node}`
    : `on all nodes, ${number(Math.round(forwarded.perSecond))} of them forwarded`);
  if (requestsByName)
    showNames(requestsByName);
}

function showTraffic(requests, forwarded) {
  traffic.push({ requests, forwarded });
  traffic.splice(0, traffic.length - chartLength);
  setText(byId("rate"), number(Math.round(requests.perSecond)));
  const last = traffic.findLast(moment => moment.requests.medianMilliseconds !== null)?.requests;
  setText(byId("latency"), last ? milliseconds(last.medianMilliseconds) : "–");
  setText(byId("slowest"),
    last ? `and 99% within ${milliseconds(last.slowestMilliseconds)}` : "no requests since you opened the page");
  const most = chart(byId("rate-chart"),
    moment => moment.requests.perSecond, moment => moment.forwarded.perSecond);
  const longest = chart(byId("latency-chart"),
    moment => moment.requests.medianMilliseconds, moment => moment.requests.slowestMilliseconds);
  setText(byId("rate-peak"), most > 0 ? `up to ${number(Math.round(most))}` : "");
  setText(byId("latency-peak"), longest > 0 ? `up to ${milliseconds(longest)}` : "");
}

// Draws two lines over the last minute, and returns their highest value. Moments without a value keep the one before.
function chart(svg, ...series) {
  const lines = series.map(read => {
    let value = 0;
    return traffic.map(moment => value = read(moment) ?? value);
  });
  const highest = Math.max(...lines.flat());
  const top = Math.max(1, highest) * 1.1;
  const place = (value, index) =>
    `${100 * (chartLength - traffic.length + index) / (chartLength - 1)} ${100 - 100 * value / top}`;
  const paths = lines.map(values => `M${values.map(place).join("L")}`);
  const start = 100 * (chartLength - traffic.length) / (chartLength - 1);
  svg.setAttribute("viewBox", "0 0 100 100");
  svg.setAttribute("preserveAspectRatio", "none");
  draw(svg, "axis", "M0 100H100");
  draw(svg, "area", `${paths[0]}V100H${start}Z`);
  draw(svg, "second", paths[1]);
  draw(svg, "first", paths[0]);
  return highest;
}

function draw(svg, name, shape) {
  const path = svg.querySelector(`.${name}`)
    ?? svg.appendChild(document.createElementNS("http://www.w3.org/2000/svg", "path"));
  path.setAttribute("class", name);
  path.setAttribute("d", shape);
}

function showNames(names) {
  const sorted = names.toSorted((one, other) => other.failed - one.failed || other.count - one.count);
  const more = byId("more-requests");
  more.hidden = showsAll || sorted.length <= shownAtFirst;
  setText(more, `Show all ${sorted.length} requests`);
  more.onclick = () => {
    showsAll = true;
    showNames(names);
  };
  byId("no-requests").hidden = names.length > 0;
  byId("requests-table").hidden = names.length === 0;
  list(byId("requests"), showsAll ? sorted : sorted.slice(0, shownAtFirst), request => request.name,
    createRequest, showRequest);
}

function createRequest({ name }) {
  const failures = element("details", {}, element("summary", {}, "Last failures"), element("ul", { className: "rows" }));
  return element("tr", {},
    element("td", { className: "wide" }, element("strong", { title: name }, shortName(name)), failures),
    ...["Requests", "Failed", "Median", "99%"].map(label => cell(label)));
}

function showRequest(row, { count: total, failed, medianMilliseconds, slowestMilliseconds, errors }) {
  const [name, ...cells] = row.children;
  [number(total), number(failed), milliseconds(medianMilliseconds), milliseconds(slowestMilliseconds)]
    .forEach((text, index) => setText(cells[index], text));
  cells[1].className = failed > 0 ? "failed" : "";
  const details = name.querySelector("details");
  details.hidden = errors.length === 0;
  list(details.lastChild, errors, error => `${error.at} ${error.node}`, createError,
    (item, error) => showTime(item.querySelector("time"), error.at));
}

function createError({ code, message, node }) {
  return element("li", {}, message, element("span", {}, `${code} on ${node}, `, time()));
}
