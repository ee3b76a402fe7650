package leaderstate

import (
	"bytes"
	"testing"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine/capability"
	"rpp-node/scheduler"
)

// submitRegistered registers a circuit with that many shards, and submits a job that is worth splitting.
func (r *rig) submitRegistered(shards uint32, attached bool) fsm.CircuitBlobs {
	return r.submitNeeding(capability.Keccak|capability.Degree8, shards, attached)
}

func (r *rig) submitNeeding(needs capability.Set, shards uint32, attached bool) fsm.CircuitBlobs {
	return r.submitWith(fsm.CircuitBlobs{ValuesBytes: 20, Shards: shards, Needs: uint64(needs)}, attached)
}

func (r *rig) submitWith(blobs fsm.CircuitBlobs, attached bool) fsm.CircuitBlobs {
	return r.submitUnder(fsm.CircuitsVersion, blobs, attached, func(*fsm.SubmitJob, *fsm.CircuitBlobs) {})
}

// submitUnder is submitWith for a log version. It lets change edit the job and its circuit.
func (r *rig) submitUnder(version uint32, blobs fsm.CircuitBlobs, attached bool, change func(*fsm.SubmitJob, *fsm.CircuitBlobs)) fsm.CircuitBlobs {
	for _, v := range r.voters {
		r.commit(&fsm.AnnounceVersion{NodeID: v, CommandVersion: version})
	}
	blobs.Fingerprint, blobs.BodyBytes, blobs.ValuesDigest = fsm.Digest{1}, 10, fsm.Digest{2}
	c := submission("t", "job")
	c.VariantID = fsm.VariantID{Family: spec.Registered, Variant: spec.Registered, Profile: spec.Registered, Hash: "keccak"}
	c.Fingerprint, c.Cells, c.Attached = blobs.Fingerprint, 40e6, attached
	c.Spec = (&spec.Spec{
		Family: c.Family, Variant: c.Variant, Profile: c.Profile, Hash: c.Hash, Field: "babybear", Fingerprint: c.Fingerprint, Tenant: "t", LogHeights: []int{20},
		Attached: attached,
	}).Encode()
	change(c, &blobs)
	r.commit(&fsm.Finalise{Version: version})
	r.commit(&fsm.SetCircuitPolicy{CircuitPolicy: fsm.CircuitPolicy{Enabled: true}})
	r.commit(&fsm.PutCircuit{Tenant: "t", CircuitBlobs: blobs})
	r.commit(c)
	return blobs
}

func TestRegisteredJobIsSplitOnlyIfItsCircuitAllows(t *testing.T) {
	for shards, participantCount := range map[uint32]int{1: 1, 4: 2} {
		r := newRig(t)
		a, b := r.join("a"), r.join("b")
		blobs := r.submitRegistered(shards, false)
		if job := one(t, told[scheduler.JobAccepted](r)).Job; job.RateKey != "registered/babybear/keccak" || job.InputBytes != 1 {
			t.Errorf("the scheduler is told %+v", job)
		}
		grants := append(sent(r, a, (*internalv1.LeaderMessage).GetGrant), sent(r, b, (*internalv1.LeaderMessage).GetGrant)...)
		if len(grants) != participantCount {
			t.Errorf("%d shards: %d grants, want %d", shards, len(grants), participantCount)
		}
		for _, g := range grants {
			if !bytes.Equal(g.CircuitValuesDigest, blobs.ValuesDigest[:]) || g.Epoch != 0 {
				t.Errorf("grant %v", g)
			}
		}
	}
}

// earlierGPU is what a GPU worker of 0.9.0 announces.
const earlierGPU = capability.GPU &^ (capability.Degree8 | capability.WideQuotient | capability.SHA256 | capability.BLAKE3 | capability.Goldilocks)

func TestRegisteredJobGoesToTheGPUThatHasItsFeature(t *testing.T) {
	for _, feature := range []capability.Set{capability.Degree8, capability.WideQuotient, capability.SHA256, capability.BLAKE3, capability.Goldilocks} {
		r := newRig(t)
		open := func(name string, supports capability.Set, rate float64) *Session {
			h := hello(name)
			h.Devices[0].Supports, h.Devices[0].Rates = uint64(supports), map[string]float64{spec.Registered: rate}
			return r.open(name, name, h)
		}
		earlier, upgraded := open("earlier", earlierGPU, 1e9), open("upgraded", capability.GPU, 1e7)
		r.submitUnder(fsm.CommandVersion, fsm.CircuitBlobs{ValuesBytes: 20, Shards: 1, Needs: uint64(capability.Keccak | feature)}, false, func(*fsm.SubmitJob, *fsm.CircuitBlobs) {})
		r.granted(upgraded)
		if got := sent(r, earlier, grants); len(got) > 0 {
			t.Errorf("%s: the earlier GPU has the grants %v", feature.First(), got)
		}
	}
}

func TestRegisteredJobPassesOverDevicesThatDoNotSupportIt(t *testing.T) {
	r := newRig(t)
	var others []*Session
	for name, supports := range map[string]capability.Set{"gpu": earlierGPU, "older": 0} {
		h := hello(name)
		h.Devices[0].Supports, h.Devices[0].Rates = uint64(supports), map[string]float64{spec.Registered: 1e8}
		others = append(others, r.open(name, name, h))
	}
	cpu := r.join("processor")
	r.submitRegistered(4, false)
	r.granted(cpu)
	for _, s := range others {
		if got := sent(r, s, grants); len(got) > 0 {
			t.Errorf("grants: %v", got)
		}
	}
}

// A worker of 0.9.0 runs hiding proofs, but does not renew their blinding.
func TestHidingJobWaitsForWorkersThatRenewTheBlinding(t *testing.T) {
	r := newRig(t)
	open := func(name string, supports capability.Set) *Session {
		h := hello(name)
		h.CommandVersion |= scheduler.LevelHiding // Only the features count.
		h.Devices[0].Supports = uint64(supports)
		return r.open(name, name, h)
	}
	older := open("older", capability.CPU&^capability.Renewal)
	r.submitNeeding(capability.Keccak|capability.Hiding, 4, false)
	if got := sent(r, older, grants); len(got) > 0 {
		t.Errorf("the only worker is granted %v", got)
	}
	r.granted(open("upgraded", capability.CPU))
	if got := sent(r, older, grants); len(got) > 0 {
		t.Errorf("the older worker helps: %v", got)
	}
}

func TestSchedulerAllowsForTheDownloadOfValuesInPieces(t *testing.T) {
	for pieces, want := range map[bool]uint64{false: 0, true: 20} {
		r := newRig(t)
		r.submitUnder(fsm.HeavyVersion, fsm.CircuitBlobs{ValuesBytes: 20, Shards: 1}, false, func(_ *fsm.SubmitJob, b *fsm.CircuitBlobs) {
			if pieces {
				b.Pieces = fsm.PiecesOf(make([]byte, b.ValuesBytes))
				b.ValuesDigest = b.Pieces.Digest()
			}
		})
		if got := one(t, told[scheduler.JobAccepted](r)).Job.ValuesBytes; got != want {
			t.Errorf("pieces %t: the scheduler allows for the download of %d bytes", pieces, got)
		}
	}
}

// The state machine does not import the prover, so it has its own constant.
func TestStateAndSpecAgreeOnTheRegisteredFamily(t *testing.T) {
	if fsm.RegisteredFamily != spec.Registered {
		t.Errorf("the state machine has %q, but specs have %q", fsm.RegisteredFamily, spec.Registered)
	}
}
