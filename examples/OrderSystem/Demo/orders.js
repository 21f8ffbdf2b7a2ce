// The shop, with which the page opens. It shows which node received each order, and which one handled it.
export default function ({ addHomeView, element, send, watch }) {
  const patience = 30000;
  const customer = element("input", { name: "customer", value: "Ann", required: true, maxLength: 64 });
  const product = element("select", { name: "product" },
    element("option", { value: "9.50" }, "Tea, 9.50"),
    element("option", { value: "18" }, "Teapot, 18.00"));
  const button = element("button", { className: "main" }, "Place an order");
  const form = element("form", {},
    element("label", {}, "Customer", customer), element("label", {}, "Product", product), button);
  const orders = element("ul", { id: "orders", className: "rows", ariaLive: "polite" });
  const noOrders = element("p", { className: "empty" }, "You have not ordered anything yet.");
  const hint = element("p");
  let follower;

  addHomeView("Shop",
    element("div", { className: "lead" }, element("h1", {}, "The tea shop"), hint),
    element("div", { className: "panels" },
      element("section", {}, element("h2", {}, "New order"), form),
      element("section", {}, element("h2", {}, "Your recent orders"), noOrders, orders)));

  watch(({ members }) => {
    follower = members.find(member => member.role === "Follower")?.address;
    hint.textContent = members.length > 1
      ? "Any node can receive your order, and the leader handles it. Stop the leader, and order again."
      : "One node handles your orders. To see a failover, start three nodes with run-cluster.sh.";
  });

  button.onclick = event => event.detail < 2; // A double click places one order.
  form.onsubmit = async event => {
    event.preventDefault();
    button.disabled = noOrders.hidden = true;
    const [sku, unitPrice] = [product.selectedOptions[0].text.split(",")[0], Number(product.value)];
    const outcome = element("span", {}, "Sending…");
    orders.prepend(element("li", {}, `${sku} for ${customer.value}`, outcome));
    orders.children[3]?.remove();
    const answer = await place({ customerId: customer.value, items: [{ sku, quantity: 1, unitPrice }] });
    button.disabled = false;
    outcome.textContent = await describe(answer);
  };

  // A follower gets the order, to show the forwarding. The browser may not reach it, so every second attempt goes to
  // the node of the page. The idempotency key makes the retries safe.
  async function place(body) {
    const headers = { "Idempotency-Key": crypto.getRandomValues(new Uint32Array(4)).join("-") };
    for (let attempt = 0, end = Date.now() + patience; ; attempt++) {
      const address = attempt % 2 === 0 ? follower : undefined;
      const answer = await send("/orders", { body, headers, address, timeout: 5000 });
      if (answer?.status < 500 || Date.now() > end)
        return answer;
      await new Promise(resolve => setTimeout(resolve, 200));
    }
  }

  async function describe(answer) {
    if (answer?.ok)
      return `Received by ${answer.headers.get("X-Taken-By")}, handled by ${answer.headers.get("X-Catga-Handled-By")}`;
    const problem = await answer?.json().catch(() => null);
    const outcome = answer?.status < 500 ? "The order was not placed" : "The order may have been placed";
    return `${outcome}. ${problem?.detail ?? "No node responded."}`;
  }
}
