// The shop, with which the page opens. It lists the stored orders of a customer, and shows which node received each
// change, and which one handled it.
export default function ({ addHomeView, element, send, watch }) {
  const patience = 30000;
  const steps = { pending: ["Pay", "Cancel"], paid: ["Ship", "Cancel"] };
  const routes = new Map();
  const customer = element("input", { name: "customer", value: sessionStorage.customer ?? "Ann" });
  const product = element("select", { name: "product" },
    element("option", { value: "9.50" }, "Tea, 9.50"),
    element("option", { value: "18" }, "Teapot, 18.00"));
  const button = element("button", { className: "main" }, "Place an order");
  const form = element("form", {},
    element("label", {}, "Customer", customer), element("label", {}, "Product", product), button);
  const problem = element("p", { id: "order-problem", className: "failed", role: "alert" });
  const orders = element("ul", { id: "orders", className: "rows", tabIndex: 0, ariaLabel: "Orders" });
  const note = element("p", { id: "orders-note", className: "empty", role: "status" }, "Loading…");
  const hint = element("p");
  let follower;
  let reading;
  let isStale = true;

  orders.style = "max-height: 11.5rem; overflow-y: auto";
  addHomeView("Shop",
    element("div", { className: "lead" }, element("h1", {}, "The tea shop"), hint),
    element("div", { className: "panels" },
      element("section", {}, element("h2", {}, "New order"), form),
      element("section", {}, element("h2", {}, "Your orders"), problem, note, orders)));

  watch(({ members }) => {
    follower = members.find(member => member.role === "Follower")?.address;
    hint.textContent = members.length > 1
      ? "Any node can receive your order, and the leader handles it. Stop the leader, and order again."
      : "One node handles your orders. To see a failover, start three nodes with run-cluster.sh.";
    if (isStale && form.offsetParent)
      readOrders();
  });

  addEventListener("focus", () => isStale = true);
  customer.onchange = () => {
    sessionStorage.customer = customer.value;
    problem.textContent = "";
    orders.replaceChildren();
    readOrders();
  };

  button.onclick = event => event.detail < 2; // A double click places one order.
  form.onsubmit = event => {
    event.preventDefault();
    const item = { sku: product.selectedOptions[0].text.split(",")[0], quantity: 1, unitPrice: Number(product.value) };
    change(button, "/orders", { customerId: customer.value, items: [item] });
  };

  // If the orders cannot be read, the next snapshot tries again.
  async function readOrders() {
    isStale = false;
    const query = new URLSearchParams({ customer: customer.value });
    const own = reading = send(`/orders?${query}`, { method: "GET", timeout: 5000 });
    const answer = await own;
    const stored = answer?.ok && await answer.json();
    if (own !== reading)
      return;
    isStale = !(answer?.status < 500);
    note.textContent = isStale ? "The orders cannot be read at the moment."
      : !stored ? "Enter a valid customer to see the orders."
      : stored.length === 0 ? "You have not ordered anything yet." : "";
    if (stored)
      showOrders(stored.reverse());
  }

  // An unchanged row stays in place, so that its buttons keep the focus.
  function showOrders(stored) {
    const rows = new Map([...orders.children].map(row => [row.id, row]));
    stored.forEach((order, index) => {
      const id = `${order.id}-${order.status}`;
      const row = rows.get(id) ?? createRow(order, id);
      rows.delete(id);
      row.querySelector("span").textContent = routes.get(order.id) ?? "";
      if (orders.children[index] !== row)
        orders.insertBefore(row, orders.children[index] ?? null);
    });
    rows.forEach(row => row.remove());
  }

  function createRow(order, id) {
    const name = `${order.items.map(item => item.sku).join(", ")} for ${order.customerId}`;
    const buttons = (steps[order.status] ?? []).map(step => element("button", {
      ariaLabel: `${step} ${name}`,
      onclick: event => event.detail < 2 && change(event.target, `/orders/${order.id}/${step.toLowerCase()}`),
    }, step));
    return element("li", { id, className: "top", style: "flex-wrap: nowrap" },
      element("div", {}, element("bdi", {}, name), ": ", element("strong", {}, order.status), element("span")),
      element("div", { className: "buttons", style: "flex: none" }, ...buttons));
  }

  async function change(pressed, path, body) {
    pressed.disabled = true;
    problem.textContent = "";
    note.textContent = "Sending…";
    const answer = await post(path, body);
    if (answer?.ok) {
      const [receiver, handler] = ["X-Taken-By", "X-Catga-Handled-By"].map(name => answer.headers.get(name));
      routes.set((await answer.json()).id, `Received by ${receiver}, handled by ${handler}`);
    } else {
      problem.textContent = await explain(answer);
    }
    await readOrders();
    pressed.disabled = false;
    if (document.activeElement === document.body)
      (pressed.isConnected ? pressed : orders).focus({ preventScroll: true });
  }

  // A follower gets the request, to show the forwarding. The browser may not reach it, so every second attempt goes to
  // the node of the page. The idempotency key makes the retries safe.
  async function post(path, body) {
    const headers = { "Idempotency-Key": crypto.getRandomValues(new Uint32Array(4)).join("-") };
    for (let attempt = 0, end = Date.now() + patience; ; attempt++) {
      const address = attempt % 2 === 0 ? follower : undefined;
      const answer = await send(path, { body, headers, address, timeout: 5000 });
      if (answer?.status < 500 || Date.now() > end)
        return answer;
      await new Promise(resolve => setTimeout(resolve, 200));
    }
  }

  // The details of a server error are for developers, and the node has logged them.
  async function explain(answer) {
    if (!(answer?.status < 500))
      return "The shop is unavailable and did not confirm your request, so check your orders before you try again.";
    const { errors, detail } = await answer.json().catch(() => ({}));
    return errors ? Object.values(errors).flat().join(" ").replace("customerId", "The customer")
      : detail ?? `The shop rejected the request with status ${answer.status}.`;
  }
}
