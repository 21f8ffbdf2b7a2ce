// Receives the snapshots that one node sends every second. If that node fails, it goes on with any other one.
import { byId, setText } from "./elements.js";

const silenceTimeout = 4000;
const longestSearch = 2500;
const sessionInterval = 2000;
const usualTimeout = 15000;
const longestRead = 35000; // The node gives up before that, and says why.
const loggedOut = "You are no longer logged in, or you do not have permission. Reload the page.";
const noAnswer = "The node did not respond. Check whether the action completed before you retry.";
const folder = new URL(".", import.meta.url).pathname;
const names = new Map();
const sources = new Set();

let origin = location.origin;
let origins = [origin];
let nextSearch;
let alarm;
let sessionCheck;
let telling;
let show;
let showLoss;

// Calls the first function with each snapshot, and the second one when no node sends any.
export function connect(onSnapshot, onLoss) {
  [show, showLoss] = [onSnapshot, onLoss];
  search();
}

// Asks all nodes at once, because a paused node would hold up the search.
function search() {
  sources.forEach(close);
  origins.forEach(open);
  searchAfter(silenceTimeout);
}

function open(address) {
  const source = new EventSource(new URL(`${folder}events`, address), { withCredentials: true });
  sources.add(source);
  source.onmessage = event => {
    [...sources].filter(other => other !== source).forEach(close);
    origin = address;
    receive(addNames(addAddress(JSON.parse(event.data))));
  };
  source.addEventListener("session", () => sessionCheck ??= setInterval(checkSession, sessionInterval));
  source.addEventListener("renew", () => {
    close(source);
    open(address);
  });
  source.onerror = () => {
    close(source);
    if (sources.size > 0)
      return;
    markAsOld();
    searchAfter(500);
  };
}

// An open stream does not notice that its user has signed out.
async function checkSession() {
  const answer = await send(`${folder}session`, { method: "GET", redirect: "manual", timeout: sessionInterval });
  if (answer?.type !== "opaqueredirect" && answer?.status !== 401 && answer?.status !== 403)
    return;
  sources.forEach(close);
  [nextSearch, alarm, sessionCheck].forEach(timer => clearTimeout(timer));
  showConnection("Signed out. Reload the page to sign in", "lost");
}

function close(source) {
  source.close();
  sources.delete(source);
}

function receive(snapshot) {
  searchAfter(silenceTimeout); // A paused node keeps the connection open and sends nothing.
  clearTimeout(alarm);
  alarm = null;
  origins = [...new Set([location.origin, ...snapshot.members.map(member => member.address)])];
  showConnection(`Live from ${snapshot.node}`, "live");
  show(snapshot);
}

function searchAfter(milliseconds) {
  clearTimeout(nextSearch);
  nextSearch = setTimeout(() => {
    markAsOld();
    search();
  }, milliseconds);
}

function markAsOld() {
  if (alarm)
    return;
  showConnection("Looking for another node…", "searching");
  alarm = setTimeout(() => {
    showConnection("Not connected", "lost");
    showLoss();
  }, longestSearch);
}

function showConnection(text, state) {
  setText(byId("connection"), text);
  byId("connection").className = `pill ${state === "live" ? "good" : "bad"}`;
  document.body.dataset.connection = state;
}

// A node that runs alone without any settings does not know its address, so the page adds it.
function addAddress(snapshot) {
  const [only] = snapshot.members;
  if (only?.address === "http://localhost") {
    only.address = location.origin;
    only.name = snapshot.node = location.host;
    snapshot.leader &&= location.host;
    snapshot.changes.forEach(change => change.leader &&= location.host);
  }
  return snapshot;
}

// A node that has just started knows only the addresses of the nodes that do not run. The page may know their names.
function addNames(snapshot) {
  for (const member of snapshot.members) {
    if (member.name === member.address)
      member.name = names.get(member.address) ?? member.name;
    names.set(member.address, member.name);
  }
  return snapshot;
}

// Sends a request to the node that the page is connected to, or to another address. It returns null if the node has
// failed, or if the whole response has not arrived within the timeout, which is in milliseconds.
export async function send(path, { method = "POST", body, address = origin, headers, timeout, signal, redirect } = {}) {
  const limit = new AbortController();
  const timer = timeout && setTimeout(() => limit.abort(), timeout);
  try {
    const answer = await fetch(new URL(path, address), {
      method,
      redirect,
      credentials: "include",
      signal: signal ? AbortSignal.any([signal, limit.signal]) : limit.signal,
      headers: { ...body && { "Content-Type": "application/json" }, ...headers },
      body: body && JSON.stringify(body),
    });
    if (timeout)
      await answer.clone().arrayBuffer();
    return answer;
  } catch {
    return null;
  } finally {
    clearTimeout(timer);
  }
}

// Shows a message for some seconds.
export function tell(text) {
  clearTimeout(telling);
  setText(byId("message"), text);
  telling = setTimeout(() => setText(byId("message"), ""), 8000);
}

// Performs the action of a button, and shows the result.
export async function press(button, path, done) {
  button.ariaDisabled = true;
  const answer = await send(`${folder}${path}`, { timeout: usualTimeout });
  tell(!answer ? noAnswer : answer.status === 204 ? done : await explain(answer));
  button.ariaDisabled = null;
}

// The address of the page on another node.
export const pageOf = address => new URL(folder.replace(/dashboard\/$/, ""), address);

// Asks one of the page's own endpoints for JSON. It returns the value, or an error message.
export async function ask(path, { method = "GET", timeout = longestRead, signal } = {}) {
  const answer = await send(`${folder}${path}`, { method, timeout, signal });
  if (!answer)
    return { failure: method === "GET" ? "The node did not respond." : noAnswer };
  if (answer.status === 204)
    return { value: null };
  if (answer.ok && answer.headers.get("Content-Type")?.startsWith("application/json"))
    return answer.json().then(value => ({ value }), () => ({ failure: noAnswer })); // The signal can abort it.
  return { failure: await explain(answer) };
}

// Cookie authentication rejects a request by redirecting it to a login page.
async function explain(answer) {
  if (answer.ok || answer.redirected || answer.status === 401)
    return loggedOut;
  const usual = { 403: loggedOut, 404: "This node does not support the request. It may run another version." };
  const text = answer.headers.get("Content-Type")?.match(/html|json/) ? "" : await answer.text();
  return text || usual[answer.status] || `The node responded with status ${answer.status}.`;
}
