import { type ComponentType, options, render } from "preact";
import { useCallback, useMemo, useState } from "preact/hooks";
import { CurrentAddress, useAddress } from "./address";
import type { Calls } from "./contracts";
import { rememberFocus } from "./focus";
import { moment, visible } from "./format";
import { led, type Live, may, useLive } from "./live";
import { aggregationFinder, circuitFinder, type Finder, fingerprintFinder, jobFinder, Lookup } from "./lookup";
import { Mark, Trouble } from "./parts";
import { keepScrollPositions } from "./scroll";
import { ItemName } from "./title";
import { Aggregation } from "./views/aggregation";
import { Aggregations } from "./views/aggregations";
import { Audit } from "./views/audit";
import { Capacity } from "./views/capacity";
import { Circuit } from "./views/circuit";
import { Circuits } from "./views/circuits";
import { Cluster } from "./views/cluster";
import { Fleet } from "./views/fleet";
import { Job } from "./views/job";
import { Jobs } from "./views/jobs";
import { Node } from "./views/node";
import { Now } from "./views/now";
import { Tenant, Tenants } from "./views/tenants";

interface Page {
  path: string;
  title: string;
  needs: keyof Calls;
  View: ComponentType<{ live: Live; id: string }>;
  /** A detail view shows one item. Links lead to it, and the navigation marks its parent. */
  detail?: { parent: string; name: (id: string) => string };
  /** Finds the whole ID for a shorter ID. */
  finder?: Finder;
}

const short = (id: string): string => id.slice(0, 12);

const views: Page[] = [
  { path: "now", title: "Now", needs: "Console/Viewer", View: Now },
  { path: "fleet", title: "Fleet", needs: "Console/Viewer", View: Fleet },
  { path: "cluster", title: "Cluster", needs: "Console/Viewer", View: Cluster },
  { path: "node", title: "Node", needs: "Console/Viewer", detail: { parent: "cluster", name: String }, View: Node },
  { path: "jobs", title: "Jobs", needs: "Job/List", View: Jobs, finder: fingerprintFinder },
  { path: "job", title: "Job", needs: "Job/Get", detail: { parent: "jobs", name: short }, View: Job, finder: jobFinder },
  { path: "aggregations", title: "Aggregations", needs: "Aggregate/List", View: Aggregations },
  { path: "aggregation", title: "Aggregation", needs: "Aggregate/Get", detail: { parent: "aggregations", name: short }, View: Aggregation, finder: aggregationFinder },
  { path: "circuits", title: "Circuits", needs: "Circuit/List", View: Circuits },
  { path: "circuit", title: "Circuit", needs: "Circuit/Get", detail: { parent: "circuits", name: (id) => short(id.split("/").at(-1)!) }, View: Circuit, finder: circuitFinder },
  { path: "tenants", title: "Tenants", needs: "Tenant/List", View: Tenants },
  { path: "tenant", title: "Tenant", needs: "Tenant/List", detail: { parent: "tenants", name: String }, View: Tenant },
  { path: "capacity", title: "Capacity", needs: "Console/Viewer", View: Capacity },
  { path: "audit", title: "Audit and incidents", needs: "Console/Audit", View: Audit },
];

const leaderless = {
  code: "C501-no-leader", message: "No leader responds, so you cannot view or change jobs, quarantines or incidents.",
  remedy: "wait a few seconds for a leader election; if this message remains, start stopped voters until a majority is running",
};

function Console() {
  const { live, problem } = useLive();
  const address = useAddress(), { path, id } = address, place = `${path}/${id}`;
  const open = useMemo(() => views.filter((v) => live && may(live, v.needs)), [live?.viewer]);
  const view = open.find((v) => v.path === path) ?? views[0]!;
  const health = problem ? "stale" : live?.status.health === "healthy" && live.status.frozen.length ? "partly frozen" : (live?.status.health ?? "connecting");
  const [named, setNamed] = useState({ place: "", name: "" });
  const setName = useCallback((name: string) => setNamed({ place, name }), [place]);
  const parent = open.find((v) => v.path === view.detail?.parent);
  const heading = view.detail ? `${view.title} ${visible(named.place === place ? named.name : view.detail.name(id))}` : view.title;
  // Tabs are narrow, so the title of a detail view begins with its item.
  const title = [...(view.detail ? [heading, health] : [health, heading]), live?.status.cluster ?? "rpp-node"].join(" · ");
  if (document.title !== title) document.title = title;
  const header = useMemo(() => (
    <header>
      <b>rpp-node <span class="quiet"><span class="roomy">{live && "cluster "}</span>{live?.status.cluster}</span></b>
      <output><Mark is={health} /></output>
      <nav aria-label="Views">
        {open.map((v) => {
          const [word, rest] = v.title.split(/( .*)/);
          return !v.detail && <a href={`#${v.path}`} aria-label={v.title} aria-current={v === view ? "page" : v === parent}>{word}<span class="roomy">{rest}</span></a>;
        })}
      </nav>
      <span class="quiet viewer">{live && (live.viewer.name || `read-only view from ${live.status.node}`)}</span>
    </header>
  ), [title, view, live?.viewer, live?.status.node]);
  const finder = view.finder?.whole.test(id) ? undefined : view.finder;
  const content = live && (finder ? <Lookup key={place} live={live} finder={finder} /> : <view.View key={id} live={live} id={id} />);
  return (
    <>
      {header}
      <main class={problem ? "stale" : ""}>
        <div class={problem || view.detail ? "heading wide" : "heading wide roomy"}>
          {parent && <nav aria-label="Breadcrumb"><a href={`#${parent.path}`}>{parent.title}</a></nav>}
          <h1 tabIndex={-1}>{heading}{problem && live && `: stale, as of ${moment(live.heard)}`}</h1>
        </div>
        <Trouble problem={problem ?? (live && !led(live.status) && view.path !== "now" ? leaderless : undefined)} />
        <CurrentAddress.Provider value={address}>
          <ItemName.Provider value={setName}>{content}</ItemName.Provider>
        </CurrentAddress.Provider>
      </main>
      {live && !live.viewer.name && <footer class="quiet">To see jobs and perform actions, run <code>rpp-node console --as DIR</code>. DIR is your identity directory.</footer>}
    </>
  );
}

options.debounceRendering = (draw) => void requestAnimationFrame(() => {
  const restoreFocus = rememberFocus();
  draw();
  restoreFocus();
});
keepScrollPositions();
const root = document.createElement("div");
document.body.replaceChildren(root);
render(<Console />, root);
