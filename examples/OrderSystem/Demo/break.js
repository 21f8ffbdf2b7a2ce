// Adds a panel that places orders continuously, and compares the confirmed orders with the stored ones.
export default function ({ addNodePanel, element, send, watch }) {
  const clients = 4;
  const leastPatience = 1000;
  const mostPatience = 5000;
  const order = { items: [{ sku: "Tea", quantity: 1, unitPrice: 9.5 }] };
  const wait = milliseconds => new Promise(resolve => setTimeout(resolve, milliseconds));
  let nodes = [location.origin];
  let shown; // The last run. Each press of "Place orders continuously" begins one, with a new customer.

  const figure = label => {
    const value = element("strong", {}, "0");
    return [value, element("p", {}, value, element("span", {}, label))];
  };
  const [answeredText, answeredFigure] = figure("orders confirmed");
  const [storedText, storedFigure] = figure("orders stored");
  const [longestText, longestFigure] = figure("longest wait");
  const button = element("button", { className: "main" }, "Place orders continuously");
  const hint = element("p", { className: "empty", ariaLive: "polite" },
    "While orders are being placed, stop, pause and start nodes. No confirmed order is lost, and none is placed twice. "
    + "The stored count can be briefly higher, because an order is stored before it is confirmed.");
  const headline = element("div", { className: "headline" }, answeredFigure, storedFigure, longestFigure);
  addNodePanel("Try to break it", headline, element("div", { className: "buttons" }, button), hint)
    .className = "large";

  watch(({ members }) => {
    const answering = members.filter(member => member.role);
    nodes = (answering.length > 0 ? answering : members).map(member => member.address);
  });

  function stop(run) {
    run.isPlacing = false;
    if (run === shown)
      button.textContent = "Place orders continuously";
  }

  button.onclick = event => {
    if (event.detail > 1)
      return; // The second half of a double click would undo the first.
    if (shown?.isPlacing)
      return stop(shown);
    button.textContent = "Stop placing orders";
    headline.ariaBusy = "true";
    shown = { customer: `visitor-${newId()}`, isPlacing: true, busyClients: clients, answered: 0, longest: 0 };
    for (let client = 0; client < clients; client++)
      placeOrders(shown, client);
    compare(shown);
  };

  async function placeOrders(run, client) {
    for (let next = client; run.isPlacing; next++) {
      const begun = performance.now();
      if (await placeOnce(run, next))
        run.answered++;
      run.longest = Math.max(run.longest, performance.now() - begun);
    }
    run.busyClients--;
  }

  // Sends an order until a node answers. The key is the same each time, so the order is placed only once.
  async function placeOnce(run, next) {
    const request = { body: { ...order, customerId: run.customer }, headers: { "Idempotency-Key": newId() } };
    const begun = performance.now();
    while (run === shown) {
      // A short timeout skips a paused node quickly. If all nodes are slow, the timeout grows.
      const timeout = Math.min(Math.max(leastPatience, (performance.now() - begun) / 2), mostPatience);
      const answer = await send("/orders", { ...request, timeout, address: nodes[next++ % nodes.length] });
      if (answer?.ok)
        return true;
      if (answer && answer.status < 500) {
        hint.textContent = (await answer.json()).detail;
        stop(run);
        break;
      }
      await wait(50);
    }
    return false;
  }

  // A count is final only if it was requested after the last order was confirmed.
  async function compare(run) {
    while (run === shown) {
      const [before, isFinal] = [run.answered, run.busyClients === 0];
      const reply = await send(`/page/stored?customer=${run.customer}`, { method: "GET", timeout: mostPatience });
      const stored = reply?.ok ? Number(await reply.text()) : null;
      if (stored !== null && run === shown) {
        show(run, before, stored);
        headline.ariaBusy = String(!isFinal);
        if (isFinal)
          return;
      }
      await wait(300);
    }
  }

  // The orders are counted at some moment between the question and the reply. If both numbers were equal in between,
  // they are shown as equal.
  function show({ answered, longest }, before, stored) {
    storedText.textContent = stored.toLocaleString("en");
    answeredText.textContent = Math.min(Math.max(stored, before), answered).toLocaleString("en");
    longestText.textContent = longest < 1000 ? `${Math.round(longest)} ms` : `${(longest / 1000).toFixed(1)} s`;
  }

  function newId() {
    return [...crypto.getRandomValues(new Uint8Array(16))].map(byte => byte.toString(16).padStart(2, "0")).join("");
  }
}
