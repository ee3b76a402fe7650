package admin

import (
	"context"
	"fmt"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/backup"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cmd/rpp-node/internal/cli"
)

// circuitBlobs returns the digests of the bodies and values of the registered circuits.
func circuitBlobs(s *fsm.State) map[fsm.Digest]bool {
	set := map[fsm.Digest]bool{}
	for _, c := range s.Circuits("") {
		for d := range c.Blobs() {
			set[d] = true
		}
	}
	return set
}

// addCircuits adds each blob of the registered circuits once. A circuit that the cluster has removed since the state
// was read is left out, and its tenant registers it again at the next use.
func (c *backupCmd) addCircuits(ctx context.Context, e *cli.Env, from *caller.Caller, out *backup.Writer, s *fsm.State, r *backupResult) error {
	added := map[fsm.Digest]bool{}
	for _, circuit := range s.Circuits("") {
		for d := range circuit.Blobs() {
			if added[d] {
				continue
			}
			blob, _, err := c.fetch(ctx, from, &rppv1.BackupRequest{CircuitBlob: d[:]})
			if err != nil {
				if k := fault.Of(api.FromError(err)).Kind; k != fault.NotFound && k != fault.Corrupt {
					return err
				}
				fmt.Fprintf(e.Err, "warning: circuit %s of tenant %q is unavailable, and is not in the backup\n", circuit.Fingerprint, circuit.Tenant)
				break
			}
			if err := out.Add(blob); err != nil {
				return err
			}
			added[d] = true
			r.Bytes += len(blob)
		}
	}
	return nil
}
