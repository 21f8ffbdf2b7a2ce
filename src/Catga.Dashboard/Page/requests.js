// Shows the requests: charts of the last minute, and a table of the last hour by name.
import { byId, cell, element, list, milliseconds, number, setText, shortName, showTime, time } from "./elements.js";

const chartMilliseconds = 60000;
const shownAtFirst = 10;
let traffic = [];
let showsAll = false;

export function showRequests({ node, members, requests, forwarded, requestsByName }) {
  const now = Date.now();
  traffic = traffic.filter(({ at }) => at >= now - chartMilliseconds && at <= now);
  traffic.push({ at: now, requests, forwarded });
  showRate(node, members);
  showLatency();
  if (requestsByName)
    showNames(requestsByName);
}

function showRate(node, members) {
  const { requests, forwarded } = traffic.at(-1);
  const canForward = members.length > 1;
  setText(byId("rate"), number(Math.round(requests.perSecond)));
  setText(byId("forwarded"),
    canForward ? `on all nodes · ${number(Math.round(forwarded.perSecond))} forwarded` : `on ${node}`);
  byId("forwarded-legend").hidden = !canForward;
  const peak = chart(byId("rate-chart"),
    moment => moment.requests.perSecond, moment => canForward ? moment.forwarded.perSecond : null);
  setText(byId("rate-peak"), peak > 0 ? `Peak: ${number(peak)}` : "");
}

function showLatency() {
  const last = traffic.findLast(moment => moment.requests.medianMilliseconds !== null)?.requests;
  setText(byId("latency"), last ? milliseconds(last.medianMilliseconds) : "–");
  setText(byId("median"), last ? "median" : "Waiting for requests");
  setText(byId("slowest"), last ? `99th percentile: ${milliseconds(last.slowestMilliseconds)}` : "");
  const peak = chart(byId("latency-chart"),
    moment => moment.requests.medianMilliseconds, moment => moment.requests.slowestMilliseconds);
  setText(byId("latency-peak"), peak > 0 ? `Peak: ${milliseconds(peak)}` : "");
}

// Draws two series over the last minute, and returns their highest value. Points are placed by their time, because no
// snapshots arrive while the page reconnects.
function chart(svg, readFirst, readSecond) {
  const start = traffic.at(-1).at - chartMilliseconds;
  const highest = Math.max(...traffic.flatMap(moment => [readFirst(moment) ?? 0, readSecond(moment) ?? 0]));
  const top = Math.max(1, highest) * 1.1;
  const x = moment => 100 * (moment.at - start) / chartMilliseconds;
  const [first, second] = [readFirst, readSecond].map(read => splitAtGaps(read).map(moments => ({
    line: `M${moments.map(moment => `${x(moment)} ${100 - 100 * read(moment) / top}`).join("L")}h0`,
    left: x(moments[0]),
  })));
  svg.setAttribute("viewBox", "0 0 100 100");
  svg.setAttribute("preserveAspectRatio", "none");
  draw(svg, "axis", "M0 0V100H100V0M50 0V100");
  draw(svg, "area", first.map(({ line, left }) => `${line}V100H${left}Z`).join(""));
  draw(svg, "second", second.map(({ line }) => line).join(""));
  draw(svg, "first", first.map(({ line }) => line).join(""));
  [...svg.nextElementSibling.children].forEach((label, index) => {
    const at = new Date(start + index * chartMilliseconds / 2);
    label.dateTime = at.toISOString();
    setText(label, at.toLocaleTimeString());
  });
  return highest;
}

// A second without requests has no latency, so the line has a gap there.
function splitAtGaps(read) {
  const parts = [[]];
  for (const moment of traffic) {
    if (read(moment) === null)
      parts.push([]);
    else
      parts.at(-1).push(moment);
  }
  return parts.filter(part => part.length > 0);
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
  setText(more, `Show all ${sorted.length} request types`);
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
  const failures =
    element("details", {}, element("summary", {}, "Recent failures"), element("ul", { className: "rows" }));
  return element("tr", {},
    element("td", { className: "wide" }, element("strong", { title: name }, shortName(name)), failures),
    ...["Requests", "Failed", "Median", "99th percentile"].map(label => cell(label)));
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
