// Adds a panel to the dashboard that places orders and shows which node has handled each of them.
export default function ({ addPanel, element, send }) {
  const customer = element("input", { name: "customer", value: "Ann", required: true, maxLength: 64 });
  const article = element("select", { name: "article" },
    element("option", { value: "9.50" }, "Tea, 9.50"),
    element("option", { value: "18" }, "Teapot, 18.00"));
  const button = element("button", { className: "main" }, "Place an order");
  const orders = element("ul", { className: "rows", ariaLive: "polite" });

  const form = element("form", {},
    element("label", {}, "Customer", customer), element("label", {}, "Article", article), button);
  button.onclick = event => event.detail < 2; // A double click places one order.
  form.onsubmit = async event => {
    event.preventDefault();
    button.disabled = true;
    const [sku, price] = [article.selectedOptions[0].text.split(",")[0], Number(article.value)];
    const answer = await send("/orders", {
      body: { customerId: customer.value, items: [{ sku, quantity: 1, unitPrice: price }] },
      timeout: 15000,
    });
    button.disabled = false;
    orders.prepend(await describe(answer, `${sku} for ${customer.value}`));
    [...orders.children].slice(3).forEach(old => old.remove());
  };

  async function describe(answer, order) {
    if (answer?.ok)
      return element("li", {}, order, element("span", {}, `handled by ${answer.headers.get("X-Catga-Handled-By")}`));
    if (answer === null)
      return element("li", {}, `${order} may or may not be placed`, element("span", {}, "The node did not answer."));
    const { code, detail } = await answer.json();
    const outcome = code === "catga.outcome_unknown" ? "may or may not be placed" : "was not placed";
    return element("li", {}, `${order} ${outcome}`, element("span", {}, detail));
  }

  addPanel("Place an order", form, orders);
}
