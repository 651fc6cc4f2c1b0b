// Shows the panels of panels.json with values from the Prometheus server that serves this page.

const REFRESH_MS = 10000;
const TIMEOUT_MS = 8000;
const SHORT_TABLE_ROWS = 8;
const STATE_COLORS = { ok: "green", "none yet": "orange", "too old": "red", failed: "red" };
const DURATIONS = [
  [86400, "d"],
  [3600, "h"],
  [60, "min"],
  [1, "s"],
];
const expanded = new Set();

function element(tag, properties, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children);
  return node;
}

// fetch() rejects a relative URL if the page's own URL has a password.
async function get(path, options) {
  const response = await fetch(location.origin + path, {
    cache: "no-store",
    signal: AbortSignal.timeout(TIMEOUT_MS),
    ...options,
  });
  if (!response.ok) throw new Error(`HTTP ${response.status} for ${path}`);
  return response.json();
}

async function query(panel) {
  const options = { method: "POST", body: new URLSearchParams({ query: panel.expression }) };
  const { data } = await get("/api/v1/query", options);
  return data.result.map(({ metric, value }) => ({ labels: metric, value: Number(value[1]) }));
}

function colorOf(scale, value) {
  return scale.steps.findLast(([from]) => value >= from)?.[1] ?? scale.color;
}

function duration(seconds) {
  const [size, unit] = DURATIONS.find(([each]) => seconds >= 2 * each) ?? DURATIONS.at(-1);
  return seconds < 1 ? `${Math.round(seconds * 1000)} ms` : `${(seconds / size).toFixed(seconds < 10 ? 1 : 0)} ${unit}`;
}

function format(scale, value) {
  if (value in scale.texts) return scale.texts[value];
  if (scale.unit === "seconds") return duration(value);
  if (scale.unit === "count") return Math.round(value).toLocaleString("en");
  // Rounding up would turn 99.996 % into 100 %.
  return `${value > 0.99 ? Math.floor(value * 10000) / 100 : Math.round(value * 100)} %`;
}

function statCard(stat, [sample]) {
  const missing = stat.empty ? "neutral" : "orange";
  const legend = sample && stat.legend.replace(/{{(\w+)}}/g, (_, name) => sample.labels[name] ?? "");
  return element(
    "div",
    { className: `card ${sample ? colorOf(stat.scale, sample.value) : missing}` },
    element("h2", {}, stat.title),
    element("strong", {}, sample ? format(stat.scale, sample.value) : stat.empty || "No data"),
    element("small", {}, legend || stat.description),
  );
}

function tableOf(headings, rows) {
  const head = element("tr", {}, ...headings.map((text) => element("th", {}, text.replace("_", " "))));
  return element("table", {}, head, ...rows.map((cells) => element("tr", {}, ...cells)));
}

function cell(content, color) {
  return element("td", color ? { className: color } : {}, content);
}

function tableCard(table, samples) {
  const title = element("h2", {}, table.title);
  if (!samples.length) return element("div", { className: "card" }, title, element("small", {}, table.empty));
  const direction = table.scale.color === "red" ? 1 : -1;
  const bad = ({ labels }) => Number((labels.state ?? "ok") !== "ok");
  const sorted = samples.toSorted((a, b) => bad(b) - bad(a) || direction * (a.value - b.value));
  const shown = expanded.has(table.title) ? sorted : sorted.slice(0, SHORT_TABLE_ROWS);
  const rows = shown.map(({ labels, value }) => [
    ...table.labels.map((name) => cell(labels[name] ?? "", name === "state" && STATE_COLORS[labels.state])),
    cell(format(table.scale, value), colorOf(table.scale, value)),
  ]);
  const card = element("div", { className: "card" }, title, tableOf([...table.labels, table.value], rows));
  if (sorted.length > SHORT_TABLE_ROWS) {
    const onclick = () => {
      if (!expanded.delete(table.title)) expanded.add(table.title);
      card.replaceWith(tableCard(table, samples));
    };
    card.append(element("button", { onclick }, shown === sorted ? "Show fewer" : `Show all ${sorted.length}`));
  }
  return card;
}

function componentList(samples) {
  const components = new Map(samples.map(({ labels }) => [labels.component, []]));
  const byHost = samples.toSorted((a, b) => a.labels.host.localeCompare(b.labels.host, "en", { numeric: true }));
  for (const { labels, value } of byHost) {
    const note = value ? labels.role : "down";
    const text = note ? `${labels.host}: ${note}` : labels.host;
    components.get(labels.component).push(element("span", { className: value ? "green" : "red" }, text));
  }
  const rows = [...components].map(([name, members]) =>
    element("div", {}, element("dt", {}, name), element("dd", {}, ...members)),
  );
  return element("dl", {}, ...rows);
}

// The platform's alerts link to this host's runbook, and other alerts to their own runbook_url.
function alertName({ labels, annotations }) {
  const own = /^https?:\/\//.test(annotations.runbook_url) && annotations.runbook_url;
  const href = annotations.runbook?.startsWith("docs/") ? `runbook.html#${annotations.runbook.split("#")[1]}` : own;
  return href ? element("a", { href }, labels.alertname) : labels.alertname;
}

function alertTable(alerts) {
  if (!alerts.length) return element("small", {}, "No alert is firing.");
  const rows = alerts.map((alert) => [
    cell(alert.labels.severity ?? "", alert.labels.severity === "critical" ? "critical" : "warning"),
    cell(alertName(alert)),
    cell(alert.annotations.summary ?? ""),
    cell(duration(Math.max(Date.now() - Date.parse(alert.activeAt), 1000) / 1000)),
  ]);
  return tableOf(["severity", "runbook", "summary", "for"], rows);
}

// Alertmanager also withholds the other alerts of a host that is down.
function relevant(alerts) {
  const firing = alerts.filter(({ state, labels }) => state === "firing" && labels.alertname !== "Watchdog");
  const down = firing.filter(({ labels }) => labels.alertname === "HostDown").map(({ labels }) => labels.host);
  const key = ({ labels }) => `${labels.severity === "critical" ? 0 : 1} ${labels.alertname} ${labels.host}`;
  return firing
    .filter(({ labels }) => labels.alertname === "HostDown" || !down.includes(labels.host))
    .toSorted((a, b) => key(a).localeCompare(key(b)));
}

function verdict(stats, members, alerts) {
  const outages = stats
    .filter(([stat, [sample]]) => stat.outage && sample && colorOf(stat.scale, sample.value) === "red")
    .map(([stat]) => stat.outage);
  const down = members.filter(({ value }) => !value).map(({ labels }) => labels);
  const hosts = down.filter(({ component }) => component === "Hosts").map(({ host }) => host);
  const faults = [
    ...hosts.map((host) => `host ${host} is down`),
    ...down.filter(({ host }) => !hosts.includes(host)).map((each) => `${each.component} on ${each.host} is down`),
  ];
  const critical = alerts.filter(({ labels }) => labels.severity === "critical");
  const count = `Firing alerts: ${critical.length} critical, ${alerts.length - critical.length} other.`;
  const more = faults.length > 1 ? `, and ${faults.length - 1} more` : "";
  const unknown = stats.filter(([stat, [sample]]) => !sample && !stat.empty).map(([stat]) => stat.title);
  if (outages.length) return ["red", `Outage: ${outages.join(", and ")}`, count];
  if (critical.length) {
    const cause = hosts.length ? faults[0] + more : (critical[0].annotations.summary ?? critical[0].labels.alertname);
    return ["red", `Critical: ${cause}`, count];
  }
  if (faults.length) return ["orange", `Degraded: ${faults[0]}${more}`, count];
  if (unknown.length) return ["orange", `No data: ${unknown.join(", ")}`, count];
  if (alerts.length) return ["orange", "Up, with warnings", count];
  return ["green", "Healthy", "All components are up, and no alert is firing."];
}

function showVerdict(color, headline, detail) {
  const header = document.getElementById("verdict");
  header.className = color;
  header.querySelector("h1").textContent = headline;
  header.querySelector("p").textContent = detail;
  document.title = headline;
}

async function refresh(page) {
  const all = (panels) => Promise.all(panels.map(async (panel) => [panel, await query(panel)]));
  const failed = (table) => (error) => [{ ...table, empty: `The query failed: ${error.message}` }, []];
  const [stats, members, { data }, tables] = await Promise.all([
    all(page.stats),
    query(page.components),
    get("/api/v1/alerts"),
    Promise.all(page.tables.map((table) => query(table).then((samples) => [table, samples], failed(table)))),
  ]);
  const alerts = relevant(data.alerts);
  const fill = (id, ...children) => document.getElementById(id).replaceChildren(...children);
  fill("stats", ...stats.map((each) => statCard(...each)));
  fill("alerts", element("h2", {}, "Firing alerts"), alertTable(alerts));
  fill("components", element("h2", {}, page.components.title), componentList(members));
  fill("tables", ...tables.map((each) => tableCard(...each)));
  fill("updated", `Platform ${page.platform}\nUpdated at ${new Date().toLocaleTimeString("en-GB")}`);
  showVerdict(...verdict(stats, members, alerts));
}

// With a request ID, the links to traces and logs lead to that request.
function showLinks(links) {
  const anchors = links.map(({ title, host, url }) => element("a", { href: url }, host ? `${title} (${host})` : title));
  const input = element("input", { placeholder: "X-Trace-Id, for the traces and logs links", ariaLabel: "Request ID" });
  input.oninput = () => {
    const id = encodeURIComponent(input.value.replace(/[\s-]/g, "").toLowerCase());
    const suffixes = id ? { traces: `trace/${id}`, logs: `#/?query=${id}&g0.range_input=30d` } : {};
    for (const [number, { kind, url }] of links.entries()) anchors[number].href = url + (suffixes[kind] ?? "");
  };
  const searchable = links.some(({ kind }) => kind !== "graphs");
  const runbook = element("a", { href: "runbook.html" }, "Runbook");
  document.getElementById("links").replaceChildren(...anchors, runbook, ...(searchable ? [input] : []));
}

async function run(knownLinks) {
  let links = knownLinks;
  try {
    const page = await get("/user/panels.json");
    links = JSON.stringify(page.links);
    if (links !== knownLinks) showLinks(page.links);
    await refresh(page);
    document.body.className = "";
  } catch (error) {
    document.body.className = "stale";
    showVerdict("neutral", "Unknown: Prometheus does not respond", `Open the page on another monitoring host. ${error}`);
  }
  setTimeout(run, REFRESH_MS, links);
}

run();
