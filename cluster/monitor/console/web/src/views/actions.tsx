import { useState } from "preact/hooks";
import { Act } from "../act";
import type { Live } from "../live";
import { Card, Field } from "../parts";

export function FamilyActions({ live }: { live: Live }) {
  const [family, setFamily] = useState("");
  const [since, setSince] = useState("24h");
  const [reason, setReason] = useState("");
  const id = `${family}-${live.status.nowMs}`; // chosen here, so that a retry finds the same incident
  return (
    <Card title="Freeze a family, or rotate its keys" wide>
      <div class="row">
        <Field label="Family" value={family} set={setFamily} options={live.viewer.families} empty="choose" />
        <Field label="Recheck proofs of the last" value={since} set={setSince} options={["1h", "6h", "24h", "168h"]} />
        <Field label="Reason" value={reason} set={setReason} />
        <Act live={live} label="Freeze and contain" disabled={!family} name="Console/Contain"
          request={{ id, family, reason, sinceMs: String(+live.status.nowMs - parseInt(since) * 36e5) }}
          command={["incident", "contain", "--family", family, "--since", since, "--id", id, ...(reason ? [`--reason=${reason}`] : [])]}
          effect={`The cluster will not accept, prove or release ${family} jobs until the incident is lifted. Every voter verifies the family's proofs from the last ${since} again.`}
          said={(i) => `${family} is frozen. Of ${i.proofs} proofs, ${i.suspects.length} are invalid and ${i.unchecked} could not be verified.`} />
        <Act live={live} label="Rotate keys" disabled={!family} name="Key/Rotate" request={{ family }} command={["keys", "rotate", "--family", family]}
          effect={`This starts a new key epoch for the family ${family}. Jobs of the previous epoch stay valid until the grace period ends. If dual control is on, this action needs approval.`} />
      </div>
      <p class="quiet">To drain or remove a node, open its page from <a href="#cluster">Nodes and devices</a>.</p>
    </Card>
  );
}
