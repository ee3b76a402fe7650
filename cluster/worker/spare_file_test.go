package worker

import (
	"bytes"
	"errors"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// feedJob feeds the attached job n, and returns the file that its device gets.
func (r *feedRig) feedJob(n int) *os.File {
	r.t.Helper()
	g := r.attach(n, 0)
	r.finish(r.call(feeder, g.Job, fence(n), accepted), byte(n), accepted)
	var task *Task
	r.dev.set(func() { task = r.dev.tasks[len(r.dev.tasks)-1] })
	if got := mappedContents(r.t, task.WitnessFile, task.WitnessPadding); !bytes.Equal(got, []byte{byte(n)}) {
		r.t.Errorf("the device got %v for job %d", got, n)
	}
	return task.WitnessFile
}

func (r *feedRig) awaitProof(n int) {
	r.t.Helper()
	time.Sleep(time.Second)
	r.leader.report(r.t, fence(n), internalv1.Outcome_OUTCOME_PROVED)
}

func isClosed(f *os.File) bool {
	synctest.Wait()
	_, err := f.Stat()
	return errors.Is(err, os.ErrClosed)
}

func TestNextWitnessGetsThePagesOfTheLast(t *testing.T) {
	withFeeds(t, func(r *feedRig) {
		first := r.feedJob(1)
		r.awaitProof(1)
		if r.feedJob(2) != first {
			r.t.Error("the second witness has got a new file")
		}
	})
}

func TestSpareFileGivesWayToAnotherJob(t *testing.T) {
	withFeeds(t, func(r *feedRig) {
		file := r.feedJob(1)
		r.awaitProof(1)
		if r.leader.grant(grant(2)); !isClosed(file) {
			r.t.Error("the spare file stays beside a job that does not use it")
		}
	})
}

func TestBusyDeviceKeepsNoSpareFile(t *testing.T) {
	withFeeds(t, func(r *feedRig) {
		file := r.feedJob(1)
		r.leader.grant(grant(2))
		if time.Sleep(r.dev.takes); !isClosed(file) {
			r.t.Error("the file stays beside the next proof")
		}
	})
}

// A device that has been stopped may still hold results that read the file.
func TestWitnessOfARevokedPartIsNotUsedAgain(t *testing.T) {
	withFeeds(t, func(r *feedRig) {
		file := r.feedJob(1)
		if r.leader.revoke(fence(1), false); !isClosed(file) {
			r.t.Error("the file is still open")
		}
	})
}

func TestRecycledFileHoldsNothingOfTheLongerWitnessBeforeIt(t *testing.T) {
	old, err := newMemoryFile(8)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := old.Write([]byte("a secret")); err != nil || old.seal() != nil {
		t.Fatal(err)
	}
	f, err := old.recycle()
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := old.ReadAt(make([]byte, 1), 0); !errors.Is(err, os.ErrClosed) {
		t.Errorf("a late reader of the old witness gets %v", err)
	}
	f.shorten(3)
	window := f.window(100)
	if n := copy(window, "new witness"); n != 3 {
		t.Errorf("the window has %d bytes", n)
	}
	if got := mappedContents(t, f.File, 0); string(bytes.TrimRight(got, "\x00")) != "new" {
		t.Errorf("the file has %q", got)
	}
	if got := mappedContents(t, f.File, f.padding); string(got) != "new" {
		t.Errorf("a device gets %q", got)
	}
}
