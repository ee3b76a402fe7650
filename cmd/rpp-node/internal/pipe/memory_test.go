package pipe

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/engine"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
)

func TestDeferredTracesAreCopiedAfterAdmission(t *testing.T) {
	c, j := startSerial(t), newJob(13, 40, 0)
	want := c.prove(j).payload
	request := j.requestWith(fields{deferred: 1})
	first := c.open(j, newJob(4, 3, 0).requestWith(fields{deferred: 1}))
	awaitFrame(first, frameNeedValues)
	must(0, writeFrame(first, frameValues, newJob(4, 3, 0).values))
	awaitFrame(first, frameNeedTraces)

	shared, second := c.share(j, request), make(chan answer)
	c.newMemory = func() *os.File { return shared }
	go func() { second <- c.proveWith(j, request) }()
	if c.awaitStates(running, queued); must(shared.Stat()).Size() != 0 {
		t.Error("a waiting call was asked for its traces")
	}
	first.Close()
	if !bytes.Equal((<-second).payload, want) {
		t.Error("deferred traces give another proof")
	}
}

func TestCallWhoseFootprintFitsIsNotRefused(t *testing.T) {
	j := newJobWithKey(14, 2, 48, 0, 1, system.Hiding{})
	dims := engine.Dimensions{Sys: j.sys, Statement: j.st, Workers: 2}
	peak := min(dims.Footprint(engine.Mode{}).Peak, dims.Footprint(engine.Mode{Frugal: true}).Peak)
	startWith(t, engine.Mebibytes(peak)*mib, 0).prove(j)
}

// The check restores the values that a compact key has dropped, so it reserves more than the proof.
func TestCheckFitsEveryLimitThatItsProofFits(t *testing.T) {
	j := newJobWithKey(14, 2, 128, 0, 2, system.Hiding{})
	j.values = nil // a call that fits then fails at once, with another class
	least := func(action uint32) (limit int64) {
		for limit = 40; class(startWith(t, limit*mib, 0).call(j, j.request(action)).payload[0]) == classTooLarge; limit++ {
		}
		return limit
	}
	if proof, check := least(actionProve), least(actionCheck); proof == 40 || check != proof {
		t.Errorf("the proof needs a limit of %d MiB, and the check %d MiB", proof, check)
	}
}

func TestSmallCallsRunTogetherUnderASmallLimit(t *testing.T) {
	const calls = 8
	c := startWith(t, 64*mib, 0)
	for i := range uint64(calls) {
		socket := c.stall(newJob(4, 3, i))
		t.Cleanup(func() { socket.Close() })
	}
	c.awaitStates(slices.Repeat([]claimState{running}, calls)...)
}

func TestFrugalModeIsChosenAndAnnounced(t *testing.T) {
	testenv.Long(t)
	j := newJobWith(11, 600, 0, 4, system.Hiding{})
	dims := engine.Dimensions{Sys: j.sys, Statement: j.st, Workers: 2}
	normal, frugal := dims.Footprint(engine.Mode{}).Peak, dims.Footprint(engine.Mode{Frugal: true}).Peak
	var first []byte
	for _, test := range []struct {
		name             string
		limit, available int64
		notices          int
	}{
		{"enough memory", 0, 2 * normal, 0},
		{"a limit", (normal + frugal) / 2, 0, 1},
		{"little available memory", 0, 1, 1},
	} {
		c := startWith(t, test.limit, test.available)
		a := c.prove(j)
		if len(a.notices) != test.notices || test.notices == 1 && !strings.Contains(a.notices[0], "frugal mode") {
			t.Errorf("%s: the notices are %q", test.name, a.notices)
		}
		if strings.ContainsAny(strings.Join(a.notices, ""), "0123456789") {
			t.Errorf("%s: the crate would repeat a notice that contains sizes: %q", test.name, a.notices)
		}
		if first == nil {
			first = a.payload
		} else if !bytes.Equal(first, a.payload) {
			t.Errorf("%s: the proof differs", test.name)
		}
	}
	c := startWith(t, frugal/2, 0)
	if a := c.call(j, j.request(actionProve)); a.last != frameError || class(a.payload[0]) != classTooLarge {
		t.Errorf("below the frugal footprint: frame %d, %.300q", a.last, a.payload)
	}
}
