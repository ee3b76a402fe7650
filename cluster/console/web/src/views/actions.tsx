import { useState } from "preact/hooks";
import { Act } from "../act";
import type { Live } from "../live";
import { Card, Field } from "../parts";

export function NodeActions({ live }: { live: Live }) {
  const [node, setNode] = useState("");
  const undo = live.nodes.find((n) => n.name === node)?.draining;
  return (
    <Card title="A node">
      <div class="row">
        <Field label="Node" value={node} set={setNode} options={live.nodes.map((n) => n.name)} empty="choose" />
        {undo !== undefined && <>
          <Act live={live} label={undo ? "Undo drain" : "Drain"} name="Cluster/Drain" request={{ node, undo }}
            command={["cluster", "drain", node, ...(undo ? ["--undo"] : [])]}
            effect={undo ? `${node} gets work again.` : `${node} finishes what it runs and gets nothing new; what waits there moves to others.`} />
          <Act live={live} label="Remove" name="Cluster/Remove" request={{ node }} command={["cluster", "remove", node]}
            effect={`${node} is out for good: its certificate is revoked, and it can only join as a new node. Under dual control a voter's removal needs approval.`} />
        </>}
      </div>
    </Card>
  );
}

export function FamilyActions({ live }: { live: Live }) {
  const [family, setFamily] = useState("");
  const [since, setSince] = useState("24h");
  const [reason, setReason] = useState("");
  const id = `${family}-${live.status.nowMs}`; // named here, so that a second try finds the first
  return (
    <Card title="A family">
      <div class="row">
        <Field label="Family" value={family} set={setFamily} options={live.viewer.families} empty="choose" />
        {family && <>
          <Act live={live} label="Rotate keys" name="Key/Rotate" request={{ family }} command={["keys", "rotate", "--family", family]}
            effect={`A new epoch of ${family}'s keys begins. Jobs of the former count until the grace ends. Under dual control this needs approval.`} />
          <Field label="In doubt: the last" value={since} set={setSince} options={["1h", "6h", "24h", "168h"]} />
          <Field label="Reason" value={reason} set={setReason} />
          <Act live={live} label="Freeze and contain" name="Console/Contain" request={{ id, family, reason, sinceMs: String(+live.status.nowMs - parseInt(since) * 36e5) }}
            command={["incident", "contain", "--family", family, "--since", since, "--id", id, ...(reason ? [`--reason=${reason}`] : [])]}
            effect={`Nothing of ${family} is accepted, proved or released until the incident is lifted. Every voter verifies its proofs of the last ${since} again.`}
            said={(i) => `${family} is frozen. Of ${i.proofs} proofs ${i.suspects.length} are false, and ${i.unchecked} could not be judged.`} />
        </>}
      </div>
    </Card>
  );
}
