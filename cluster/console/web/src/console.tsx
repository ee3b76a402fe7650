import { type ComponentType, options, render } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import type { Calls } from "./contracts";
import { moment } from "./format";
import { led, type Live, may, useLive } from "./live";
import { Mark, Trouble } from "./parts";
import { Aggregation } from "./views/aggregation";
import { Aggregations } from "./views/aggregations";
import { Audit } from "./views/audit";
import { Capacity } from "./views/capacity";
import { Circuit } from "./views/circuit";
import { Circuits } from "./views/circuits";
import { Cluster } from "./views/cluster";
import { Job } from "./views/job";
import { Jobs } from "./views/jobs";
import { Now } from "./views/now";
import { Tenant, Tenants } from "./views/tenants";

// A detail view shows one item. Links lead to it, and the navigation does not.
const views: { path: string; title: string; needs: keyof Calls; detail?: boolean; View: ComponentType<{ live: Live; id: string }> }[] = [
  { path: "now", title: "Now", needs: "Console/Viewer", View: Now },
  { path: "cluster", title: "Cluster", needs: "Console/Viewer", View: Cluster },
  { path: "jobs", title: "Jobs", needs: "Job/List", View: Jobs },
  { path: "job", title: "Job", needs: "Job/Get", detail: true, View: Job },
  { path: "aggregations", title: "Aggregations", needs: "Aggregate/List", View: Aggregations },
  { path: "aggregation", title: "Aggregation", needs: "Aggregate/Get", detail: true, View: Aggregation },
  { path: "circuits", title: "Circuits", needs: "Circuit/List", View: Circuits },
  { path: "circuit", title: "Circuit", needs: "Circuit/Get", detail: true, View: Circuit },
  { path: "tenants", title: "Tenants", needs: "Tenant/List", View: Tenants },
  { path: "tenant", title: "Tenant", needs: "Tenant/List", detail: true, View: Tenant },
  { path: "capacity", title: "Capacity", needs: "Console/Viewer", View: Capacity },
  { path: "audit", title: "Audit and incidents", needs: "Console/Audit", View: Audit },
];

const leaderless = {
  code: "C501-no-leader", message: "No leader responds, so you cannot view or change jobs, quarantines or incidents.",
  remedy: "wait a few seconds for a leader election; if this message remains, start stopped voters until a majority is running",
};

function Console() {
  const { live, problem } = useLive();
  const [hash, setHash] = useState(location.hash);
  const [path, id = ""] = hash.slice(1).split(/\/(.*)/);
  const open = useMemo(() => views.filter((v) => live && may(live, v.needs)), [live?.viewer]);
  const view = open.find((v) => v.path === path) ?? views[0]!;
  const health = problem ? "stale" : live?.status.health === "healthy" && live.status.frozen.length ? "partly frozen" : (live?.status.health ?? "connecting");
  useEffect(() => {
    addEventListener("hashchange", () => {
      setHash(location.hash);
      document.querySelector("h1")?.focus();
    });
  }, []);
  const title = `${health} · ${view.title} · ${live?.status.cluster ?? "rpp-node"}`;
  if (document.title !== title) document.title = title;
  const header = useMemo(() => (
    <header>
      <b>rpp-node <span class="quiet"><span class="roomy">{live && "cluster "}</span>{live?.status.cluster}</span></b>
      <output><Mark is={health} /></output>
      <nav>
        {open.map((v) => {
          const [word, rest] = v.title.split(/( .*)/);
          return !v.detail && <a href={`#${v.path}`} aria-label={v.title} aria-current={v === view && "page"}>{word}<span class="roomy">{rest}</span></a>;
        })}
      </nav>
      <span class="quiet viewer">{live && (live.viewer.name || `read-only view from ${live.status.node}`)}</span>
    </header>
  ), [title, view, live?.viewer, live?.status.node]);
  return (
    <>
      {header}
      <main class={problem ? "stale" : ""}>
        <h1 tabIndex={-1} class={problem || view.detail ? "wide" : "wide roomy"}>{view.title}{problem && live && `: stale, as of ${moment(live.heard)}`}</h1>
        <Trouble problem={problem ?? (live && !led(live.status) && view.path !== "now" ? leaderless : undefined)} />
        {live && <view.View key={id} live={live} id={id} />}
      </main>
      {live && !live.viewer.name && <footer class="quiet">To see jobs and perform actions, run <code>rpp-node console --as DIR</code>. DIR is your identity directory.</footer>}
    </>
  );
}

options.debounceRendering = (draw) => void requestAnimationFrame(draw);
const root = document.createElement("div");
document.body.replaceChildren(root);
render(<Console />, root);
