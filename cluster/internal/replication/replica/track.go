package replica

import (
	"context"
	"maps"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// kindOf returns the kind under which the store keeps an artifact. circuit.go says why a circuit counts as a witness.
func kindOf(k fsm.ArtifactKind) artifact.Kind {
	switch k {
	case fsm.WitnessArtifact, fsm.CircuitArtifact:
		return artifact.Witness
	case fsm.ProofArtifact:
		return artifact.Proof
	}
	return artifact.Key
}

// Referenced returns the artifacts that the replicated state refers to.
func (rep *Replica) Referenced() map[artifact.Digest]artifact.Kind {
	set := map[artifact.Digest]artifact.Kind{}
	rep.Machine.View(func(s *fsm.State) {
		s.References(func(k fsm.ArtifactKind, d fsm.Digest) {
			if set[artifact.Digest(d)] != artifact.Proof { // the witness of an import can be another job's proof
				set[artifact.Digest(d)] = kindOf(k)
			}
		})
	})
	return set
}

// tracker keeps the inventory in step with the replicated state. It never waits for the network.
type tracker struct {
	*Replica
	// sharedChanged is set if keys or circuits have changed. They are read together, so that is not done for each event.
	sharedChanged bool
}

func (tr *tracker) run(ctx context.Context) {
	events := tr.Machine.Subscribe(eventBuffer)
	defer events.Close()
	tr.scanAll(tr.Artifacts.Recorded)
	for tick := time.Tick(repairPause); ; {
		select {
		case <-ctx.Done():
			return
		case e := <-events.C:
			tr.apply(e)
		case <-tick:
			tr.scanIfStale()
			tr.startRepair()
		case done := <-tr.signals().update:
			for range len(events.C) {
				tr.apply(<-events.C)
			}
			tr.scanIfStale()
			tr.startRepair()
			close(done)
		}
	}
}

func (tr *tracker) apply(e fsm.Event) {
	switch e.Kind {
	case fsm.Resync:
		tr.Inventory.reconsider()
		tr.scanAll(tr.Artifacts.Recorded)
		tr.KeysChanged()
	case fsm.KeysChanged:
		tr.sharedChanged = true
		tr.KeysChanged()
	case fsm.CircuitsChanged:
		tr.sharedChanged = true
	case fsm.JobChanged, fsm.JobForgotten:
		tr.Inventory.setOne(owner{job: e.Job}, tr.unmet(func(s *fsm.State, needs map[owner]need) {
			if r, ok := s.JobReference(e.Job); ok {
				needs[owner{job: e.Job}] = needOf(r)
			}
		}))
	}
}

func (tr *tracker) startRepair() {
	select {
	case tr.signals().repair <- struct{}{}:
	default:
	}
}

func (tr *tracker) scanIfStale() {
	if tr.Inventory.swapStale(false) {
		tr.scanAll(func(artifact.Digest) bool { return false }) // Only the disk shows which records are damaged.
	} else if tr.sharedChanged {
		tr.Inventory.setShared(tr.unmet(tr.addShared))
	}
	tr.sharedChanged = false
}

// scanAll compares the whole state with the store. It does not read the records of the jobs' artifacts for which isStored
// is true.
func (tr *tracker) scanAll(isStored func(artifact.Digest) bool) {
	tr.Inventory.setAll(tr.unmet(func(s *fsm.State, needs map[owner]need) {
		s.JobReferences(func(job fsm.JobID, r fsm.Reference) {
			if !isStored(artifact.Digest(r.Digest)) {
				needs[owner{job: job}] = needOf(r)
			}
		})
		tr.addShared(s, needs)
	}))
}

func needOf(r fsm.Reference) need { return need{kindOf(r.Kind), r.Digest, time.UnixMilli(r.SinceMS)} }

func (tr *tracker) addShared(s *fsm.State, needs map[owner]need) {
	now := tr.Now()
	s.SharedReferences(func(k fsm.ArtifactKind, d fsm.Digest) { needs[owner{shared: d}] = need{kindOf(k), d, now} })
}

// unmet returns the needs that add finds in the state and the store does not meet. It reads the store without the
// state's lock.
func (tr *tracker) unmet(add func(*fsm.State, map[owner]need)) map[owner]need {
	needs := map[owner]need{}
	tr.Machine.View(func(s *fsm.State) { add(s, needs) })
	maps.DeleteFunc(needs, func(_ owner, n need) bool { return tr.Has(n.digest) })
	return needs
}
