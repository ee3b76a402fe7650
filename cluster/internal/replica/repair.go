package replica

import (
	"context"
	"errors"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/jobspec"
	"rpp-node/store/artifact"
)

// Referenced returns the artifacts that the replicated state refers to.
func (rep *Replica) Referenced() map[artifact.Digest]artifact.Kind {
	set := map[artifact.Digest]artifact.Kind{}
	rep.Machine.View(func(s *fsm.State) {
		s.References(func(k fsm.ArtifactKind, d fsm.Digest) {
			switch k {
			case fsm.WitnessArtifact, fsm.CircuitArtifact: // see circuit.go
				if set[artifact.Digest(d)] != artifact.Proof { // the witness of an import can be another job's proof
					set[artifact.Digest(d)] = artifact.Witness
				}
			case fsm.ProofArtifact:
				set[artifact.Digest(d)] = artifact.Proof
			default:
				set[artifact.Digest(d)] = artifact.Key
			}
		})
	})
	return set
}

// RepairLoop fetches the artifacts that the state refers to and this node lacks. The node may have been down or in
// a minority partition when they were replicated, or may have lost them since.
func (rep *Replica) RepairLoop(ctx context.Context) {
	events := rep.Machine.Subscribe(1024)
	defer events.Close()
	due := map[fsm.JobID]bool{}
	all, circuits := true, false
	timer := time.NewTicker(repairPause)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case e := <-events.C:
			switch e.Kind {
			case fsm.Reread:
				all = true
				rep.KeysChanged()
			case fsm.KeysChanged:
				rep.KeysChanged()
			case fsm.CircuitsChanged:
				circuits = true
			case fsm.JobChanged:
				due[e.Job] = true
			}
			continue
		case <-timer.C:
		}
		if all {
			all = !rep.repairAll(ctx)
		}
		if circuits {
			circuits = !rep.repairCircuits(ctx)
		}
		for id := range due {
			if rep.repairJob(ctx, id) {
				delete(due, id)
			}
		}
	}
}

// repairJob fetches the artifact that a job needs if it is missing, and reports whether the node has it now.
func (rep *Replica) repairJob(ctx context.Context, id fsm.JobID) bool {
	var j *fsm.Job
	rep.Machine.View(func(s *fsm.State) { j, _ = s.Job(id) })
	switch {
	case j == nil:
		return true
	case j.Live() && jobspec.KindOfJob(&j.Statement).Witness == jobspec.FromVoters:
		return rep.repair(ctx, artifact.Witness, j.WitnessDigest)
	case j.Release != nil:
		return rep.repair(ctx, artifact.Proof, j.Release.ProofDigest)
	}
	return true
}

func (rep *Replica) repair(ctx context.Context, kind artifact.Kind, d fsm.Digest) bool {
	if have, err := rep.Artifacts.Has(artifact.Digest(d)); err == nil && have {
		return true
	}
	if err := rep.Fetch(ctx, kind, d); err != nil {
		rep.Logger.Debug("repair", "kind", kind, "artifact", d, "error", err)
		return false
	}
	rep.Observer.Recovered(kind.String(), d.String())
	rep.Logger.Info("artifact fetched", "kind", kind, "artifact", d)
	return true
}

func (rep *Replica) repairAll(ctx context.Context) bool {
	whole := true
	for d, kind := range rep.Referenced() {
		if ctx.Err() != nil {
			return false
		}
		if kind != artifact.Key && !rep.repair(ctx, kind, fsm.Digest(d)) {
			whole = false
		}
	}
	return whole
}

// CheckLoop runs Check every hour. Damaged artifacts are quarantined and fetched again.
func (rep *Replica) CheckLoop(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(checkPause):
		}
		if err := rep.Check(ctx); err != nil && !errors.Is(err, context.Canceled) {
			rep.Logger.Error("check", "error", err)
		}
	}
}

// Check reads every artifact that the state refers to, and fetches the missing and damaged artifacts.
func (rep *Replica) Check(ctx context.Context) error {
	var refs []artifact.Digest
	for d := range rep.Referenced() {
		refs = append(refs, d)
	}
	found, err := rep.Artifacts.Check(ctx, refs)
	if err != nil {
		return err
	}
	if len(found.Corrupt)+len(found.Missing) > 0 {
		rep.Logger.Warn("check", "corrupt", len(found.Corrupt), "missing", len(found.Missing))
		rep.repairAll(ctx)
		rep.KeysChanged()
	}
	return nil
}
