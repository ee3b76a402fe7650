package pipe

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"testing"

	"rpp-node/prover/driver"
	"rpp-node/prover/proving"
	"rpp-node/prover/system"
)

func TestDeferredTracesAreCopiedAfterAdmission(t *testing.T) {
	c, j := startSerial(t), newJob(13, 40, 0)
	want := c.prove(j).payload
	c.version = version4
	request := requestOfVersion4(j, actionProve, 1)
	first := c.open(j, requestOfVersion4(newJob(4, 3, 0), actionProve, 1))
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

func TestMalformedDeferralIsRefused(t *testing.T) {
	j := newJob(4, 3, 0)
	good := requestOfVersion4(j, actionCheck, 1)
	must(decodeRequest(good, version4))
	for i, request := range [][]byte{good[:len(good)-4], requestOfVersion4(j, actionProve, 2), requestOfVersion4(j, actionSubmit, 1)} {
		if _, err := decodeRequest(request, version4); !errors.Is(err, errProtocol) {
			t.Errorf("request %d: %v", i, err)
		}
	}
}

// Released engines accept every limit that the footprint fits.
func TestCallWhoseFootprintFitsIsNotRefused(t *testing.T) {
	j := newJobWithKey(14, 2, 48, 0, 1, system.Hiding{})
	peak := min(proving.CustomFootprint(j.sys, j.st, 2, false).Peak, proving.CustomFootprint(j.sys, j.st, 2, true).Peak)
	startWith(t, driver.Mebibytes(peak)*mib, 0).prove(j)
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
